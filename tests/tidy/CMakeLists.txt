seedbed_test(tidy)
# It links nothing of ours, and so is compiled in another way than the precompiled header was.
set_target_properties(tidy_test PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
add_test(NAME Lint.SelectsTheNewFilesOfAllCommits COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/linted_files)
add_test(NAME Lint.ALinterThatCannotRunFailsCi COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/required_linters)
