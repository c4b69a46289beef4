seedbed_test(explore DEPENDS seedbed::explore test_kv LABELS slow)
