seedbed_test(parts DEPENDS seedbed::calls seedbed::mvcc seedbed::ranges seedbed::replicated
  seedbed::ring seedbed::run LABELS slow)
