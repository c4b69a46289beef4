# The real kernel judges the supervisor. Where the supervisor cannot run, a suite exits with 77.
seedbed_python_suites(Differential differential_test.py)
