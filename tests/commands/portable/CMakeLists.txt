# Failures that are found on one machine and replayed on another.
seedbed_python_suites(Portable replay_test.py
  QUICK Causes SetUp Inside.test_a_command_sees
  SLOW Inside Rebuilds Closed Processor Leftovers
  FULL RepeatCommands)
seedbed_python_suites(Portable kinds_test.py FULL Kinds)
seedbed_python_suites(Portable bundles_test.py
  QUICK Bundles.test_a_file_without_content
  SLOW Bundles BadBundles BundlesOfServers
  FULL BundlesOfServers.test_servers_with)
seedbed_python_suites(Portable secrets_test.py
  QUICK Secrets.test_exec_keeps
  SLOW Secrets Origins PublishedFiles
  FULL PublishedFiles.test_bundles_are)
seedbed_python_suites(Portable gate_test.py
  QUICK Sources.test_a_trace_keeps
  SLOW Sources
  FULL EveryFile)
seedbed_python_suites(Portable full_disk_test.py FULL FullDisk)
