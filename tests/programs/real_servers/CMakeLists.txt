# Scenarios of the protocol `servers`, through the command line. A suite whose programs are not
# installed exits with 77.
seedbed_python_suites(RealServers servers_test.py
  QUICK Clients
  SLOW Nodes Refusals Losses Records
  FULL Etcd Records.test_the_guide_to)
seedbed_python_suites(RealServers reports_test.py QUICK Strace SLOW RefusedCalls Crashes Machines)
