seedbed_test(programs DEPENDS seedbed::programs seedbed::maelstrom seedbed::guest test_shell
  SLOW Antithesis.The*
  FULL Antithesis.ThePythonSdk*)
add_dependencies(programs_test seedbed)
