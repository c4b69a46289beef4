seedbed_test(migration DEPENDS seedbed::migration LABELS slow)
