# tools/test itself.
seedbed_python_suites(Suite suite_test.py)
