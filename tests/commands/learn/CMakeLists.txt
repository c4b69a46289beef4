# The tests use the command as a learner does. solutions/ is data: `learn` builds it.
if(NOT SEEDBED_SLOW_TESTS)
  return()
endif()
seedbed_test(learn DEPENDS seedbed::cli test_shell LABELS slow
  FULL */Solutions.EveryOtherMistake*
    */Languages.*/cpp */Languages.*/java */Languages.*/javascript */Languages.*/rust
    */Languages.*/go */Solutions.*/*_cc */Solutions.*/raft_py Teaching.EachSubmissionOfAClass*
    Teaching.VerifyNamesSolutions* Teaching.VerifyTakes*)
add_dependencies(learn_test seedbed)
