# Example requests to applications with a relay, a worker, repeated deliveries and replicas.
seedbed_python_suites(Background background_test.py)
seedbed_python_suites(BackgroundWithBrokers brokers_test.py)
