# Slow: runs seeds that nobody has run before.
seedbed_test(fresh_mutants DEPENDS seedbed::registry seedbed::explore seedbed::cli LABELS slow)
