# `seedbed exec`, through the command line.
seedbed_python_suites(Exec exec_test.py QUICK OneRun Deadlocks
  SLOW Hunts GoTest Cargo CTest Pytest Java)
seedbed_python_suites(Exec stalls_test.py QUICK Breakpoints Spins SLOW Races GoRaces)
seedbed_python_suites(Exec runtimes_test.py QUICK Variables Files SLOW NodeJs)
seedbed_python_suites(Exec lines_test.py QUICK PythonLines SLOW JavaRaces NodeJsLimits)
seedbed_python_suites(Exec stall_sites_test.py QUICK Emulation Scenarios SLOW GoInitialization)
seedbed_python_suites(Exec starts_test.py QUICK Groups SLOW Snapshots)
seedbed_python_suites(Exec suite_test.py QUICK Kinds Suites
  SLOW GoSuite CargoSuite PytestSuite GoogleTestSuite)
seedbed_python_suites(Exec work_test.py QUICK Work WaitsForSockets
  SLOW JavaCompiler NodeJsCompiler)
