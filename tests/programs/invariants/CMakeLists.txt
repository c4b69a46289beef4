# Invariants of real servers, through the command line.
seedbed_python_suites(Invariants invariants_test.py
  QUICK Logs Queries Models.test_a_finding_cites TestCommands.test_a_failure_during
  SLOW TestCommands Models Template
  FULL Postgres MariaDB Template.test_the_hunt_finds)
