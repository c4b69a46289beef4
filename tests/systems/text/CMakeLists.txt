seedbed_test(text DEPENDS seedbed::text LABELS slow)
