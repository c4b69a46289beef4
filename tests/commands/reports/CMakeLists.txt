seedbed_python_suites(Reports reports_test.py)
