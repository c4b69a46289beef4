# The harness of the tests in Python, with a fake command.
seedbed_python_suites(Harness harness_test.py)
