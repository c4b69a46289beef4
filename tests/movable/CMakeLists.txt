seedbed_test(movable DEPENDS seedbed::movable)
