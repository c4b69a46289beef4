seedbed_test(docs DEPENDS seedbed::run seedbed::check test_shell
  SLOW */Commands.* Overview.HasEverySystemWithACommand*
  FULL */Commands.*/protocols_in_cpp)
add_dependencies(docs_test seedbed)
