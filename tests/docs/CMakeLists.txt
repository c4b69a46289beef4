seedbed_test(docs DEPENDS seedbed::run seedbed::check test_shell
  SLOW */Commands.* Overview.HasEverySystemWithACommand*
  FULL */Commands.*/your_own_protocol)
add_dependencies(docs_test seedbed)
