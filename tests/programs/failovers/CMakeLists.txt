# Faults that wait for a cluster. A suite exits with 77 where the supervisor cannot run.
seedbed_python_suites(Failovers failovers_test.py)
