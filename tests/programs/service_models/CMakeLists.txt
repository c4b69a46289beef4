# Toy services with planted bugs, judged through the command line.
seedbed_python_suites(ServiceModels service_models_test.py
  QUICK Files
  SLOW Scenarios Files.test_correct_services Files.test_each_planted_bug)
