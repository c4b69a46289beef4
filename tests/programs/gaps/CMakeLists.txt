# Gaps and their remedies, and the fields of roles, through the command line. A suite exits with 77
# where the supervisor cannot run.
seedbed_python_suites(Gaps gaps_test.py)
seedbed_python_suites(Controls controls_test.py)

# Faults that cannot strike, and checks that cannot fail.
seedbed_python_suites(Futile futile_test.py)
seedbed_python_suites(Evidence evidence_test.py)
