seedbed_test(services DEPENDS seedbed::services LABELS slow)
