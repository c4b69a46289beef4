# The data directory of real servers, through the command line. A suite whose programs are not
# installed exits with 77.
seedbed_python_suites(DataDirectory data_directory_test.py SLOW Calls Syncs Crashes Faults Images
  CrashPoints Sqlite Redis Postgres)
seedbed_python_suites(DataDirectory losses_test.py SLOW GroupCommit FileSystems Space Errors Tears
  Eviction Panics Reports RealImages)
