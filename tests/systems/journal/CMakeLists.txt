seedbed_test(journal DEPENDS seedbed::journal LABELS slow)
