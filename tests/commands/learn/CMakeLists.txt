# The tests use the command as a learner does. solutions/ is data: `learn` builds it.
if(NOT SEEDBED_SLOW_TESTS)
  return()
endif()
seedbed_test(learn DEPENDS seedbed::cli test_shell LABELS slow
  FULL */Solutions.EveryOtherMistake*
    */Languages.*/cpp */Languages.*/java */Languages.*/javascript */Languages.*/rust)
add_dependencies(learn_test seedbed)
