# What Seedbed must not do to a user's files and secrets, and what it must not lose.
set(machines ENVIRONMENT PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}/../portable)
seedbed_python_suites(Safety verbs_test.py SLOW EveryVerb ${machines})
seedbed_python_suites(Safety native_test.py
  QUICK Builds.test_a_script
  SLOW Builds Nodes
  FULL CompiledSuites Builds.test_a_reproducer ${machines})
seedbed_python_suites(Safety outputs_test.py QUICK Outputs SLOW Outputs.test_each_kind ${machines})
seedbed_python_suites(Safety secrets_test.py SLOW Packing Values ${machines})
seedbed_python_suites(Safety endings_test.py SLOW Findings Limits ${machines})
