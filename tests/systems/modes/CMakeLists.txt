seedbed_test(modes DEPENDS seedbed::modes seedbed::explore LABELS slow)
