seedbed_test(journal DEPENDS seedbed::replicated LABELS slow)
