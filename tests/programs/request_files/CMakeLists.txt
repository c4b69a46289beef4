seedbed_test(request_files DEPENDS seedbed::driver seedbed::examples seedbed::servers z LABELS slow)
seedbed_python_suites(RequestRunners runners_test.py)
