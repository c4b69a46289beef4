# The benchmark's verdicts, on a toy package. It exits with 77 without the supervisor or pip.
seedbed_python_suites(KnownBugs benchmark_test.py)
