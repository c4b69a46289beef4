# The libraries of nodes/ other than Python's, their projects, and `seedbed init`.
seedbed_test(libraries DEPENDS test_shell RUNS seedbed LABELS slow
  FULL */Projects.*/cpp */Projects.*/java* */Projects.*/rust Packages.*
    */Records.*/cpp */Records.*/rust
    GoTest.AFunctionIsAClientOfEtcd GoTest.AKeptReproducer* GoTest.EachWayToFail*
    GoTest.RolesOfRealServers* GoTest.AHuntThatShowsTooLittle*)

# All six libraries with real servers. A suite whose language is not installed exits with 77.
seedbed_python_suites(LibrariesWithServers servers_test.py
  ENVIRONMENT CARGO_TARGET_DIR=${PROJECT_BINARY_DIR}/cargo)
