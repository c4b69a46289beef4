if(NOT SEEDBED_SLOW_TESTS)
  return()
endif()
seedbed_test(real DEPENDS seedbed::real seedbed::world test_shell LABELS slow
  FULL RealCommands.RaftSurvivesAHundredKills*)
add_dependencies(real_test seedbed cli_program)
