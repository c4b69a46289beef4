seedbed_test(servers DEPENDS seedbed::servers seedbed::explore LABELS slow
  FULL Snapshots.RunGo Snapshots.RunJava Snapshots.RunRedis ThreadHolds.*InGo ThreadHolds.*InJava)

seedbed_python_suites(Snapshots shared_start_test.py)
seedbed_python_suites(Snapshots stall_share_test.py)
seedbed_python_suites(CheapRuns cheap_runs_test.py)
seedbed_python_suites(SameBytes same_bytes_test.py)
seedbed_python_suites(ApplicationFaults application_faults_test.py)
seedbed_python_suites(RealServers members_test.py)
# The ready scenarios of Redis, through the command line. Without Redis the suite exits with 77.
seedbed_python_suites(RealServers redis_test.py)
