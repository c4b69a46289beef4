seedbed_test(compose DEPENDS seedbed::compose seedbed::driver seedbed::servers)

# Compose files through the command line. A suite exits with 77 if it can run none of its tests.
seedbed_python_suites(Compose compose_test.py
  QUICK Reading Refusals Runs SharedMounts
  SLOW Runs.test_a_crash_loop
  FULL Runs.test_a_service_that_does_not_recover Images)
seedbed_python_suites(ComposeApplications applications_test.py
  QUICK Containers.test_a_container_ends Dockerfiles.test_the_steps
    OutsideWorld.test_a_stand_in_gives
  SLOW Containers Dockerfiles OutsideWorld Late
  FULL TimeScales StandIns Late.test_a_shrunk_run Late.test_health_and_tests
    Late.test_a_stated_bound OutsideWorld.test_a_stand_in_that_fails)
seedbed_python_suites(JsonScenarios json_test.py QUICK Reading SLOW Defaults)
