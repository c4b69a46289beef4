# programs/ is data: the tests build it with the compilers that they find, and without sanitizers.
seedbed_test(guest DEPENDS seedbed::guest test_shell
  SLOW */Runtimes.* Nodes.ARace* Sockets.Go*
  FULL */Runtimes.*/rust */Runtimes.*/cpp */Runtimes.*/node */Runtimes.*/java Nodes.InGrading*)
add_dependencies(guest_test seedbed)
