seedbed_library(run DEPENDS seedbed::core seedbed::world seedbed::trace seedbed::fault
                            seedbed::history seedbed::formats seedbed::check seedbed::workload)
