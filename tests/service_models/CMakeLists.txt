# Toy services with planted bugs, judged through the command line.
add_test(NAME ServiceModels.FilesAndScenarios
  COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/service_models_test.py)
set_tests_properties(ServiceModels.FilesAndScenarios PROPERTIES
  TIMEOUT 600 ENVIRONMENT SEEDBED=$<TARGET_FILE:seedbed>)
