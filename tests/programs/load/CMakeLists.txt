# Limits and costs of programs on a busy machine, through the command line.
seedbed_python_suites(Load load_test.py)
# Shortages of the host. All suites but Limits exit with 77 where user namespaces are refused.
seedbed_python_suites(Host host_test.py)
seedbed_python_suites(Flood flood_test.py)
