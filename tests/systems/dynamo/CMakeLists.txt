seedbed_test(dynamo DEPENDS seedbed::dynamo LABELS slow)
