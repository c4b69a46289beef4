seedbed_test(idempotent DEPENDS seedbed::idempotent LABELS slow)
