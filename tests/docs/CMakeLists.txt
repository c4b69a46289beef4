seedbed_test(docs DEPENDS seedbed::run seedbed::check test_shell RUNS seedbed
  SLOW */Commands.* Overview.HasEverySystemWithACommand*
  FULL */Commands.*/protocols_in_cpp)
