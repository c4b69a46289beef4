seedbed_test(request_files DEPENDS seedbed::driver seedbed::examples seedbed::servers z LABELS slow)
