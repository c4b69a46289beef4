# These files mostly read and check a scenario, or judge a finished run.
set(once_in_a_run plan/ text/ assignment defaults field_place gaps mistakes options other_notation
  rates scenario suggest)
list(JOIN once_in_a_run "|" once_in_a_run)
seedbed_library(run DEPENDS seedbed::core seedbed::world seedbed::trace seedbed::fault
                            seedbed::history seedbed::formats seedbed::check seedbed::workload
  WARM_GROUPS "sim/run/(${once_in_a_run})")
seedbed_warm_sources(
  ${CMAKE_CURRENT_BINARY_DIR}/scenario.pb.cc ${CMAKE_CURRENT_BINARY_DIR}/script.pb.cc)
