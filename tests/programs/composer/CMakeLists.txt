# Test templates, through the command line. A suite whose programs are not installed exits with 77.
seedbed_python_suites(TestTemplates composer_test.py)
