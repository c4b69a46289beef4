# What Seedbed must not do to a user's files and secrets, and what it must not lose.
set(machines ENVIRONMENT PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}/../portable)
seedbed_python_suites(Safety verbs_test.py ${machines})
seedbed_python_suites(Safety native_test.py ${machines})
seedbed_python_suites(Safety outputs_test.py ${machines})
seedbed_python_suites(Safety secrets_test.py ${machines})
seedbed_python_suites(Safety endings_test.py ${machines})
