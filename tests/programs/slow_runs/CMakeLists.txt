# `shrink` and `explain` on runs of programs, through the command line.
seedbed_python_suites(SlowRuns slow_runs_test.py)
