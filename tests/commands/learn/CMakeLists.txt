# The tests use the command as a learner does. solutions/ is data: `learn` builds it.
seedbed_test(learn DEPENDS seedbed::cli test_shell RUNS seedbed LABELS slow
  FULL */Solutions.EveryOtherMistake* */Solutions.TheSkeletonStarts*
    */Languages.*/cpp */Languages.*/java */Languages.*/javascript */Languages.*/rust
    */Languages.*/go */Solutions.*/*_cc */Solutions.*/raft_py Teaching.EachSubmissionOfAClass*
    Teaching.VerifyNamesSolutions* Teaching.VerifyTakes*)
