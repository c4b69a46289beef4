seedbed_test(loader DEPENDS seedbed::driver seedbed::servers seedbed::maelstrom test_shell
  LABELS slow)

# A suite exits with 77 where the supervisor cannot run.
seedbed_python_suites(Loader loader_test.py)
