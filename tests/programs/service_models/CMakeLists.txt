# Toy services with planted bugs, judged through the command line.
seedbed_python_suites(ServiceModels service_models_test.py)
