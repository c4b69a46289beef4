# The kit for embedded stores. A suite whose programs are not installed exits with 77.
seedbed_python_suites(Stores stores_test.py)
# The kit for servers.
seedbed_python_suites(ServerKit server_kit_test.py)
seedbed_python_suites(AdapterLibraries adapter_libraries_test.py)
