seedbed_test(compose DEPENDS seedbed::compose seedbed::driver seedbed::servers)

# Compose files through the command line. A suite exits with 77 if it can run none of its tests.
seedbed_python_suites(Compose compose_test.py)
seedbed_python_suites(ComposeApplications applications_test.py)
seedbed_python_suites(JsonScenarios json_test.py)
