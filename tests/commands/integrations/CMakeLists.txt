# The files of integrations/, run as their users run them.
seedbed_python_suites(Integrations reports_test.py)
seedbed_python_suites(Integrations ci_test.py)
seedbed_python_suites(Integrations clusters_test.py)
