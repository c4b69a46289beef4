# Containers behave as under an engine. A suite exits with 77 if it can run none of its tests.
seedbed_python_suites(Containers containers_test.py)
