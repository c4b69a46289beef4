# The server of `seedbed play`. web/test has the tests of its page.
seedbed_python_suites(Play actions_test.py
  QUICK Actions.test_after_a
  SLOW Actions Openings
  FULL Systems Students)
seedbed_python_suites(Play server_test.py QUICK Access SLOW Limits)
seedbed_python_suites(Play puzzles_test.py
  QUICK Listing
  FULL Odds Solutions)
seedbed_python_suites(Play tours_test.py QUICK Files SLOW Steps Balances)
