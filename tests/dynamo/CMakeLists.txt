seedbed_test(dynamo DEPENDS seedbed::dynamo)
