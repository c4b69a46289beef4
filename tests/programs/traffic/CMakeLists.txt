seedbed_test(traffic DEPENDS seedbed::programs)

# Reports and captures of a run, through the command line. Without tshark, Captures exits with 77.
seedbed_python_suites(Traffic run_test.py)
