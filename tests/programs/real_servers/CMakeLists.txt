# Scenarios of the protocol `servers`, through the command line. A suite whose programs are not
# installed exits with 77.
seedbed_python_suites(RealServers servers_test.py)
seedbed_python_suites(RealServers reports_test.py)
