seedbed_test(roles DEPENDS seedbed::programs seedbed::maelstrom seedbed::guest test_shell
  SLOW Antithesis.The* UsersChecker.OneThatHangs*
  FULL Antithesis.ThePythonSdk*)
add_dependencies(roles_test seedbed)
