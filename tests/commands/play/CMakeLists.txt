# The server of `seedbed play`. web/test has the tests of its page.
seedbed_python_suites(Play actions_test.py)
seedbed_python_suites(Play server_test.py)
seedbed_python_suites(Play puzzles_test.py)
seedbed_python_suites(Play tours_test.py)
