seedbed_test(mutants DEPENDS seedbed::registry seedbed::explore
  SLOW *AreSeenByClientsAlike*)
