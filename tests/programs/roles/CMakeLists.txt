seedbed_test(roles DEPENDS seedbed::programs seedbed::maelstrom seedbed::guest test_shell
  RUNS seedbed LABELS slow FULL Antithesis.ThePythonSdk*)
