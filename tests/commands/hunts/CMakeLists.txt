# Guided hunts, shards, merged stores, and the estimate of what more time would show.
if(NOT SEEDBED_SLOW_TESTS)
  return()
endif()
seedbed_test(hunts DEPENDS seedbed::explore test_shell LABELS slow
  FULL Shards.TwoHundredKills* ClientsOnly.AGuidedHuntShowsFigure8*)
add_dependencies(hunts_test cli_program seedbed_with_raft)
