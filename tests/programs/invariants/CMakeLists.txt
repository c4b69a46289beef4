# Invariants of real servers, through the command line.
seedbed_python_suites(Invariants invariants_test.py)
