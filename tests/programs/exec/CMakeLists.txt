# `seedbed exec`, through the command line.
seedbed_python_suites(Exec exec_test.py
  QUICK OneRun Deadlocks
  SLOW Hunts GoTest Pytest Java
  FULL Cargo CTest OneRun.test_a_long_start Hunts.test_a_stall_that_outlasts
    Java.test_the_jvm_prints)
seedbed_python_suites(Exec stalls_test.py
  QUICK Breakpoints.test_seeds_repeat Spins.test_a_loop_that_no_thread_ends
  SLOW Breakpoints Races
  FULL GoRaces Spins)
seedbed_python_suites(Exec runtimes_test.py QUICK Variables Files SLOW NodeJs)
seedbed_python_suites(Exec lines_test.py SLOW PythonLines FULL JavaRaces NodeJsLimits)
seedbed_python_suites(Exec stall_sites_test.py QUICK Emulation SLOW Scenarios FULL GoInitialization)
seedbed_python_suites(Exec starts_test.py
  QUICK Groups.test_twenty_seeds
  SLOW Groups
  FULL Snapshots)
seedbed_python_suites(Exec suite_test.py
  QUICK Kinds.test_the_reproducer Suites.test_a_test_that_always_fails
  SLOW Kinds GoSuite.test_one_command GoSuite.test_goroutines
  FULL Kinds.test_a_tight_timeout GoSuite CargoSuite GoogleTestSuite Suites)
seedbed_python_suites(Exec runners_test.py
  SLOW PytestSuite.test_the_arguments PytestSuite.test_a_hook PytestSuite.test_a_name
    NodeSuite.test_each
  FULL PytestSuite PytestPlugins NodeSuite MavenSuite)
seedbed_python_suites(Exec together_test.py
  QUICK CTestSuite.test_tests_meet
  SLOW CTestSuite
  FULL GoTogether GoogleTestTogether RustTogether JavaTogether PytestTogether NodeTogether)
seedbed_python_suites(Exec relapse_test.py
  SLOW Relapses
  FULL PytestRelapses GoRelapses)
seedbed_python_suites(Exec work_test.py
  QUICK WaitsForSockets Work.test_a_sleeping_thread
  SLOW Work
  FULL JavaCompiler NodeJsCompiler)
