# Guided hunts, shards, merged stores, and the estimate of what more time would show.
seedbed_test(hunts DEPENDS seedbed::explore test_shell
  SLOW Shards.TwoHundredKills* ClientsOnly.AGuidedHuntShowsFigure8*)
add_dependencies(hunts_test cli_program seedbed_with_raft)
