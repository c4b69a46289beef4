add_executable(determinism_runner main.cc baseline.cc)
target_link_libraries(determinism_runner PRIVATE
  seedbed::registry leaky processor_time sanitizer_reports seedbed_options)
seedbed_compile_as(cold determinism_runner)

# Three runs of every scenario are what they were; tools/test --full compares all ten. A test for
# each folder of scenarios.
if(NOT SEEDBED_LIBRARY_ONLY)
  file(GLOB folders CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}/scenarios
    ${PROJECT_SOURCE_DIR}/scenarios/*)
  list(REMOVE_ITEM folders regressions servers)
  foreach(folder IN LISTS folders)
    seedbed_script_test(Baseline.IsWhatRunsDo/${folder} LABELS slow
      COMMAND determinism_runner --seeds 3 ${folder}/
      PROPERTIES WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  endforeach()
endif()
