# Faults in functions. A suite exits with 77 where the supervisor cannot run.
seedbed_python_suites(Functions functions_test.py)
