# Failures that are found on one machine and replayed on another.
seedbed_python_suites(Portable replay_test.py)
seedbed_python_suites(Portable kinds_test.py)
seedbed_python_suites(Portable bundles_test.py)
seedbed_python_suites(Portable secrets_test.py)
seedbed_python_suites(Portable gate_test.py)
seedbed_python_suites(Portable full_disk_test.py)
