# That a pass has looked: bugs that could hide behind the habits of real applications, the gaps of
# a search, and commands that must not succeed without having done their job.
seedbed_python_suites(LookingAtRequests requests_test.py)
seedbed_python_suites(LookingAtFailures failures_test.py)
seedbed_python_suites(LookingInCommands commands_test.py)
