# tools/test itself.
seedbed_python_suites(Suite suite_test.py
  QUICK Pages Parts Timer Outcomes.test_a_stage_that_failed SLOW Outcomes Record Ci)
