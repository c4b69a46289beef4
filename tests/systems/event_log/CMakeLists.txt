seedbed_test(event_log DEPENDS seedbed::event_log LABELS slow)
