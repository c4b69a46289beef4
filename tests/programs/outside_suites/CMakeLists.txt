# The tests of CPython and Go, from installed packages. Without SEEDBED_FULL they exit with 77.
seedbed_python_suites(OutsideSuites suites_test.py FULL cpython go)
set_tests_properties(OutsideSuites.cpython OutsideSuites.go PROPERTIES TIMEOUT 14400)
