if(NOT SEEDBED_SLOW_TESTS)
  return()
endif()
seedbed_test(choose DEPENDS seedbed::cli test_shell LABELS slow
  FULL Choose.TheCommandOfEachFigure* Choose.RunsShowWhat*)
add_dependencies(choose_test seedbed)
