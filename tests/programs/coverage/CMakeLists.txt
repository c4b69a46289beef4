# Code coverage of programs, and the order of crash points, through the command line.
seedbed_python_suites(CodeCoverage coverage_test.py)
