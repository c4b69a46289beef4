# tools/test itself.
seedbed_python_suites(Groups declarations_test.py QUICK Tree Rules)
seedbed_python_suites(Suite suite_test.py QUICK Outcomes SLOW Changes Record Ci)
