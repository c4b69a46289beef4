# What a lean program links in place of the optional parts: see tools/cli/common/partial_program.h.
seedbed_files(sources *.cc)
add_library(seedbed_stand_ins OBJECT EXCLUDE_FROM_ALL ${sources})
target_link_libraries(seedbed_stand_ins PRIVATE seedbed::cli nlohmann_json::nlohmann_json)
seedbed_combine(seedbed_stand_ins FILES ${sources})
seedbed_compile_as(cold seedbed_stand_ins)
