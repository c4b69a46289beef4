# Gaps and their remedies, and the fields of roles, through the command line. A suite exits with 77
# where the supervisor cannot run.
seedbed_python_suites(Gaps gaps_test.py QUICK Work
  SLOW Faults OutsideData DataPaths AfterSetup Roles)
seedbed_python_suites(Evidence evidence_test.py QUICK Table Contact
  SLOW Logs Exits Names LateStart Postgres MariaDB)
