seedbed_test(sharding DEPENDS seedbed::sharding SLOW ShardingTest.*)
