# Example requests. A suite exits with 77 where the supervisor cannot run.
seedbed_python_suites(ExampleCommands commands_test.py
  QUICK Refusals Plain
  SLOW Gaps Reproducers
  FULL Hunts)
seedbed_python_suites(ExamplesInMemory memory_test.py
  QUICK Python.test_a_check_without
  SLOW Python Go
  FULL Sqlite)
seedbed_python_suites(ExampleDatabases databases_test.py
  QUICK Redis.test_each_key
  SLOW Redis Sqlite
  FULL MariaDB Postgres)
seedbed_python_suites(ExampleSearch search_test.py
  SLOW Stock
  FULL Shop Theatre)
seedbed_test(examples DEPENDS seedbed::examples)
