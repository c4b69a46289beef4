# Guided hunts, shards, merged stores, and the estimate of what more time would show.
seedbed_test(hunts DEPENDS seedbed::explore test_shell LABELS slow
  RUNS cli_program seedbed_with_raft
  FULL Shards.TwoHundredKills* ClientsOnly.AGuidedHuntShowsFigure8*)
