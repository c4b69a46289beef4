# The benchmark's verdicts, on a toy package. It exits with 77 without the supervisor or pip.
seedbed_python_test(KnownBugs.Benchmark benchmark_test.py LABELS slow)
