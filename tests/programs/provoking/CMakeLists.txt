# Seedbed provokes bugs itself. A suite exits with 77 where the supervisor cannot run.
seedbed_python_suites(Http http_test.py)
seedbed_python_suites(Http dialects_test.py)
seedbed_python_suites(Provoking faults_test.py)
