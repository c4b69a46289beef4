seedbed_test(spanner DEPENDS seedbed::spanner LABELS slow)
