# Reproducers and stores of users' programs, after a change of program, scenario or place.
seedbed_python_suites(KeptTests regress_test.py)
seedbed_python_suites(KeptTests store_test.py)
seedbed_python_suites(PresentCode present_code_test.py)
seedbed_python_suites(Upgrade upgrade_test.py)
seedbed_python_suites(Identity identity_test.py)

# The fields of findings and gaps, and the options that several verbs share.
seedbed_python_suites(Findings findings_test.py)
