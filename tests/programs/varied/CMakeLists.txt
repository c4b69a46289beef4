# Varied workloads and drawn settings, through the command line. A suite exits with 77 where the
# supervisor cannot run.
seedbed_python_suites(Varied varied_test.py
  ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/programs/gaps)
