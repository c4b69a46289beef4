seedbed_library(play DEPENDS seedbed::run seedbed::explore seedbed::report COLD)
target_link_libraries(seedbed_play PRIVATE $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
seedbed_embed_file(seedbed_play play_template ${PROJECT_SOURCE_DIR}/web/dist/play.html)
