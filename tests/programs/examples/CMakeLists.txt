# Example requests. A suite exits with 77 where the supervisor cannot run.
seedbed_python_suites(ExampleCommands commands_test.py)
seedbed_python_suites(ExamplesInMemory memory_test.py)
seedbed_python_suites(ExampleDatabases databases_test.py)
seedbed_python_suites(ExampleSearch search_test.py)
seedbed_test(examples DEPENDS seedbed::examples)
