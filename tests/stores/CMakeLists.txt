# The kit for embedded stores. A suite whose programs are not installed exits with 77.
seedbed_python_suites(Stores stores_test.py QUICK Judge Mistakes SLOW PlantedBugs Templates Sqlite)
