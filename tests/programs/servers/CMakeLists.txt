seedbed_test(servers DEPENDS seedbed::servers seedbed::explore LABELS slow
  FULL Snapshots.RunGo Snapshots.RunJava Snapshots.RunRedis ThreadHolds.*InGo ThreadHolds.*InJava)

seedbed_python_suites(Snapshots shared_start_test.py
  QUICK SharedStart.test_the_first_ordinary_run
  FULL SharedStart)
seedbed_python_suites(Snapshots stall_share_test.py FULL StallShare)
seedbed_python_suites(CheapRuns cheap_runs_test.py
  QUICK Sleeps Templates.test_a_restart_skips EarlyFinalTurns.test_they_begin
  SLOW Templates EarlyFinalTurns AimedFaults)
seedbed_python_suites(SameBytes same_bytes_test.py
  QUICK Twice.test_the_first_byte
  SLOW Twice HonestPrograms Records)
seedbed_python_suites(ApplicationFaults application_faults_test.py
  QUICK LostReply Setup Aim.test_a_dose_strikes Stops.test_a_server_gets
    Commands.test_a_command_that_fails
  SLOW Aim Stops Commands
  FULL Example)
seedbed_python_suites(RealServers members_test.py
  QUICK Members.test_a_compose_file FirstStart.test_only_what
  SLOW FirstStart
  FULL Files Members)
# The ready scenarios of Redis, through the command line. Without Redis the suite exits with 77.
seedbed_python_suites(RealServers redis_test.py
  SLOW Redis.test_a_unix_socket Redis.test_a_primary_and_a_replica
  FULL Redis)
