# The server of `seedbed play`. web/test has the tests of its page.
seedbed_python_suites(Play actions_test.py QUICK Actions SLOW Systems Openings
  FULL Students)
seedbed_python_suites(Play server_test.py QUICK Access SLOW Limits)
seedbed_python_suites(Play puzzles_test.py QUICK Listing SLOW Solutions FULL Odds)
