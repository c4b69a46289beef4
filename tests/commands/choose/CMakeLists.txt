seedbed_test(choose DEPENDS seedbed::cli test_shell RUNS seedbed LABELS slow
  FULL Choose.TheCommandOfEachFigure* Choose.RunsShowWhat*)
