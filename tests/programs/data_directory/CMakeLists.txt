# The data directory of real servers, through the command line. A suite whose programs are not
# installed exits with 77.
seedbed_python_suites(DataDirectory data_directory_test.py
  QUICK Syncs.test_an_option
  SLOW Syncs Calls Faults Images CrashPoints
  FULL Sqlite Redis Postgres Crashes DirectIo)
seedbed_python_suites(DataDirectory losses_test.py
  QUICK Tears Reports
  SLOW Space Errors Eviction Panics
  FULL GroupCommit FileSystems RealImages)
seedbed_python_suites(DataDirectory image_cache_test.py SLOW ImageCache)
