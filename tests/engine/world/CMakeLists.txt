seedbed_test(world DEPENDS seedbed::world)
