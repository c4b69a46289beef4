seedbed_test(clocks DEPENDS seedbed::clocks LABELS slow)
