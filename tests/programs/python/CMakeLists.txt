# The Python library and the pytest plugin. The script exits with 77 if pip or a virtual environment
# is not to be had.
function(pytest_test name selection)
  seedbed_script_test(Python.${name} HAS_CASES ${ARGN} PROPERTIES RESOURCE_LOCK venv
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run $<TARGET_FILE:seedbed> ${CMAKE_CURRENT_BINARY_DIR}/venv
      -k ${selection})
endfunction()

set(short "test_records_reach_a_checker or test_a_bad_option")
set(further "redis_test or under_xdist")
pytest_test(ShortCases "${short}")
pytest_test(LibraryAndPlugin "not (${short} or ${further} or mistakes_test)" LABELS slow)
pytest_test(RedisAndXdist "${further}" LABELS slow full)
pytest_test(MistakesOfUsers mistakes_test LABELS slow full)
