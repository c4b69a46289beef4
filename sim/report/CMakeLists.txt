if(NOT EMSCRIPTEN)
  find_package(ZLIB REQUIRED)
endif()

# A lean program leaves out the second library (see tools/cli/common/partial_program.h).
set(optional timeline.cc)
seedbed_library(report
  DEPENDS seedbed::core seedbed::world seedbed::fault seedbed::history seedbed::check seedbed::run
          seedbed::explore COLD EXCEPT ${optional})
seedbed_library(report_optional DEPENDS seedbed::report seedbed::check_optional COLD
  ONLY ${optional})
seedbed_link_optional(seedbed_report seedbed::report_optional)
target_link_libraries(seedbed_report PRIVATE
  ZLIB::ZLIB $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)

# The bundle of web/ is committed, so that this build needs no npm.
seedbed_embed_file(seedbed_report page_template ${PROJECT_SOURCE_DIR}/web/dist/page.html)
