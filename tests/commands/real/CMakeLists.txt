seedbed_test(real DEPENDS seedbed::real seedbed::world test_shell LABELS slow
  RUNS seedbed cli_program
  FULL RealCommands.RaftSurvivesAHundredKills*)
