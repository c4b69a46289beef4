# Example requests. A suite exits with 77 where the supervisor cannot run.
seedbed_python_suites(ExampleCommands commands_test.py
  QUICK Refusals Plain
  SLOW Hunts Gaps Reproducers)
seedbed_python_suites(ExamplesInMemory memory_test.py
  QUICK Python.test_a_check_without
  SLOW Python Sqlite Go)
seedbed_python_suites(ExampleDatabases databases_test.py
  QUICK Redis.test_each_key
  SLOW Redis Postgres Sqlite
  FULL MariaDB)
seedbed_python_suites(ExampleSearch search_test.py
  SLOW Stock Theatre
  FULL Shop Theatre.test_a_stand_in)
seedbed_test(examples DEPENDS seedbed::examples)
