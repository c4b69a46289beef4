# Toy services with planted bugs, judged through the command line.
seedbed_python_test(ServiceModels.FilesAndScenarios service_models_test.py)
