# Seedbed provokes bugs itself. A suite exits with 77 where the supervisor cannot run.
seedbed_python_suites(Http http_test.py
  QUICK Notation Mistakes.test_a_malformed Bugs.test_a_repeated_write
  SLOW Mistakes
  FULL Bugs Features)
seedbed_python_suites(Http dialects_test.py
  QUICK Links
  SLOW Counts
  FULL Dialects)
seedbed_python_suites(Provoking faults_test.py
  SLOW DefaultFaults Situations Traffic
  FULL DefaultFaults.test_some_partitions AimedCuts)
