# Reproducers and stores of users' programs, after a change of program, scenario or place.
seedbed_python_suites(KeptTests regress_test.py
  QUICK Workflow.test_paths_are_relative
  SLOW Workflow Places Bugs.test_a_retry Bugs.test_a_write_that_is_acknowledged
  FULL Bugs Scenarios NoPass)
seedbed_python_suites(KeptTests store_test.py FULL Store)
seedbed_python_suites(PresentCode present_code_test.py
  SLOW Inputs Suites
  FULL Kinds Searches)
seedbed_python_suites(Identity identity_test.py
  QUICK Runtimes.test_python
  SLOW Bundles
  FULL Runtimes Replays)

# The fields of findings and gaps, and the options that several verbs share.
seedbed_python_suites(Findings findings_test.py QUICK Fields SLOW Spellings FULL Phrases)
