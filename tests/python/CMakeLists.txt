# The Python library, the pytest plugin and the wheel. A script exits with 77 if pip or a virtual
# environment is not to be had.
set(run ${CMAKE_CURRENT_SOURCE_DIR}/run $<TARGET_FILE:seedbed> ${CMAKE_CURRENT_BINARY_DIR}/venv)
add_test(NAME Python.LibraryAndPlugin COMMAND ${run} -k "not mistakes_test")
add_test(NAME Python.MistakesOfUsers COMMAND ${run} -k mistakes_test)
set_tests_properties(Python.LibraryAndPlugin Python.MistakesOfUsers PROPERTIES RESOURCE_LOCK venv)
add_test(NAME Python.InstallsFromAWheelAndAGitUrl
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/packages ${PROJECT_BINARY_DIR})
set_tests_properties(
  Python.LibraryAndPlugin Python.MistakesOfUsers Python.InstallsFromAWheelAndAGitUrl PROPERTIES
  TIMEOUT 900 LABELS slow SKIP_RETURN_CODE 77)
