seedbed_test(movable DEPENDS seedbed::movable LABELS slow)
