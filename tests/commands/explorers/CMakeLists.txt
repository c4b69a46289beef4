seedbed_test(explorers DEPENDS seedbed::registry seedbed::explore LABELS slow)
