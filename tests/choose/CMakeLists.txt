seedbed_test(choose DEPENDS seedbed::cli test_shell
  SLOW Choose.TheCommandOfEach* Choose.RunsShow* Choose.ALatencyBound*)
add_dependencies(choose_test seedbed)
