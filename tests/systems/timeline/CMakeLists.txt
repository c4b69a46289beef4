seedbed_test(timeline DEPENDS seedbed::timeline LABELS slow)
