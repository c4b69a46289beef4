seedbed_test(docs DEPENDS seedbed::run seedbed::check test_shell SLOW */Commands.*)
add_dependencies(docs_test seedbed)
