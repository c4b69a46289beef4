# tools/test itself.
seedbed_python_suites(Suite suite_test.py
  QUICK Pages Parts Timer Frameworks Outcomes.test_a_stage_that_failed Counts.test_each_case
  SLOW Outcomes Counts Record Ci)
