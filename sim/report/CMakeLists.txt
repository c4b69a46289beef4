find_package(ZLIB REQUIRED)

seedbed_library(report
  DEPENDS seedbed::core seedbed::world seedbed::fault seedbed::history seedbed::check seedbed::run
          seedbed::explore COLD)
target_link_libraries(seedbed_report PRIVATE
  ZLIB::ZLIB $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)

# The bundle of web/ is committed, so that this build needs no npm.
set(bundle ${PROJECT_SOURCE_DIR}/web/dist/page.html)
set(embed ${CMAKE_CURRENT_SOURCE_DIR}/page/embed.cmake)
set(template ${CMAKE_CURRENT_BINARY_DIR}/page_template.cc)
add_custom_command(OUTPUT ${template}
  COMMAND ${CMAKE_COMMAND} -DINPUT=${bundle} -DOUTPUT=${template} -P ${embed}
  DEPENDS ${bundle} ${embed}
  COMMENT "Embedding the page"
  VERBATIM)
target_sources(seedbed_report PRIVATE ${template})
