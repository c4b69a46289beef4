# The data directory of real servers, through the command line. A suite whose programs are not
# installed exits with 77.
seedbed_python_suites(DataDirectory data_directory_test.py)
seedbed_python_suites(DataDirectory losses_test.py)
seedbed_python_suites(DataDirectory image_cache_test.py)
