# Gaps and their remedies, and the fields of roles, through the command line. A suite exits with 77
# where the supervisor cannot run.
seedbed_python_suites(Gaps gaps_test.py
  QUICK Work.test_transactions
  SLOW Faults OutsideData DataPaths AfterSetup Roles
  FULL AfterSetup.test_every_explorer Work)
seedbed_python_suites(Controls controls_test.py
  QUICK Rollback.test_a_sound_test
  SLOW Rollback Doubts Calm Stores
  FULL Mistakes Claims)

# Faults that cannot strike, and checks that cannot fail.
seedbed_python_suites(Futile futile_test.py
  QUICK Doses.test_all_verbs_agree
  SLOW Doses Commands ComposeFiles Checkers PythonClients
  FULL JavaScriptClients JavaClients)
seedbed_python_suites(Evidence evidence_test.py
  QUICK Table.test_a_hunt_with_a_finding
  SLOW Table Contact Logs Exits Names LateStart
  FULL Postgres MariaDB)
