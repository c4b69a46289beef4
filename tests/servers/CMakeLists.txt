seedbed_test(servers DEPENDS seedbed::servers seedbed::explore SLOW Snapshots.Run*)

seedbed_python_test(Snapshots.InHunts shared_start_test.py)

seedbed_python_test(RealServers.CheapRuns cheap_runs_test.py)

seedbed_python_test(RealServers.SameBytes same_bytes_test.py)

seedbed_python_test(RealServers.ApplicationFaults application_faults_test.py)

# The ready scenarios of Redis, through the command line. Without Redis the suite exits with 77.
seedbed_python_test(RealServers.Redis redis_test.py LABELS slow)

seedbed_python_test(RealServers.MembersAndFiles members_test.py)

seedbed_python_test(Snapshots.ShareOfStalls stall_share_test.py LABELS slow)
