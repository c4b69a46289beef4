# programs/ is data: the tests build it with the compilers that they find, and without sanitizers.
seedbed_test(guest DEPENDS seedbed::guest test_shell RUNS seedbed
  SLOW */Runtimes.* Nodes.ARace* Sockets.Go*
  FULL */Runtimes.*/rust */Runtimes.*/cpp */Runtimes.*/node */Runtimes.*/java Nodes.InGrading*
    Nodes.PrioritiesKeep*)
