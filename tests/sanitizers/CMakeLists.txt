# Makes the programs of a build with sanitizers write their reports into one folder, which
# tools/test reads. In other builds the library is empty.
if(NOT SEEDBED_SANITIZE)
  add_library(sanitizer_reports INTERFACE)
  return()
endif()

add_library(sanitizer_reports OBJECT reports.cc)
target_compile_definitions(sanitizer_reports PRIVATE
  REPORTS="${PROJECT_BINARY_DIR}/sanitizer_reports/report")
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/sanitizer_reports)
if(TARGET seedbed)
  target_link_libraries(seedbed PRIVATE sanitizer_reports)
endif()

add_executable(planted_mistake planted_mistake.cc)
target_link_libraries(planted_mistake PRIVATE sanitizer_reports seedbed_options)
