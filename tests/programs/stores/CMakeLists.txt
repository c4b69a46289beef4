# The kit for embedded stores. A suite whose programs are not installed exits with 77.
seedbed_python_suites(Stores stores_test.py
  QUICK Judge
  SLOW Mistakes PlantedBugs.test_a_commit_of PlantedBugs.test_a_listing
    PlantedBugs.test_stale_reads PlantedBugs.test_a_missing_sync
  FULL PlantedBugs Templates Sqlite)
# The kit for servers.
seedbed_python_suites(ServerKit server_kit_test.py
  QUICK Loading.test_own_fields_win PlantedBugs.test_a_bank
  SLOW Adapters Workloads.test_a_cas
  FULL BurstsAndOperators Workloads CorrectServers Templates FinalReads PlantedBugs Loading)
seedbed_python_suites(AdapterLibraries adapter_libraries_test.py QUICK Python FULL Go Java)
