# `seedbed exec`, through the command line.
seedbed_python_suites(Exec exec_test.py SLOW OneRun Hunts Deadlocks GoTest Cargo CTest Pytest Java)
seedbed_python_suites(Exec stalls_test.py SLOW Races Breakpoints Spins GoRaces)
