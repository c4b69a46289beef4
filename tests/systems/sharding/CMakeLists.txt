seedbed_test(sharding DEPENDS seedbed::sharding LABELS slow)
