seedbed_test(tidy)
add_test(NAME Lint.SelectsTheNewFilesOfAllCommits COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/linted_files)
