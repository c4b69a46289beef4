add_executable(determinism_runner main.cc baseline.cc)
target_link_libraries(determinism_runner PRIVATE
  seedbed::registry leaky processor_time sanitizer_reports seedbed_options)
seedbed_compile_as(cold determinism_runner)

# The first run of every scenario is what it was; tools/test --full compares all ten. A test
# for each folder of scenarios.
if(NOT SEEDBED_LIBRARY_ONLY)
  file(GLOB folders CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}/scenarios
    ${PROJECT_SOURCE_DIR}/scenarios/*)
  list(REMOVE_ITEM folders regressions servers)
  foreach(folder IN LISTS folders)
    # The runner notes its processor time itself, for the protocol of each scenario.
    add_test(NAME Baseline.IsWhatRunsDo/${folder} COMMAND determinism_runner --seeds 1 ${folder}/
      WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
    set_tests_properties(Baseline.IsWhatRunsDo/${folder} PROPERTIES
      LABELS slow TIMEOUT ${seedbed_seconds_until_hung})
  endforeach()
endif()
