if(NOT EMSCRIPTEN)
  find_package(ZLIB REQUIRED)
endif()

seedbed_library(report
  DEPENDS seedbed::core seedbed::world seedbed::fault seedbed::history seedbed::check seedbed::run
          seedbed::explore COLD)
target_link_libraries(seedbed_report PRIVATE
  ZLIB::ZLIB $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)

# The bundle of web/ is committed, so that this build needs no npm.
seedbed_embed_file(seedbed_report page_template ${PROJECT_SOURCE_DIR}/web/dist/page.html)
