# Container images through the command line. A suite exits with 77 if it can run none of its tests.
seedbed_python_suites(Images images_test.py)
seedbed_python_suites(Images cache_test.py)
