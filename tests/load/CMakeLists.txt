# Limits and costs of programs on a busy machine, through the command line.
seedbed_python_suites(Load load_test.py QUICK Memory SLOW Starved Backstop Hangs Costs)
