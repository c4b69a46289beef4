seedbed_test(tidy)
add_test(NAME Lint.SelectsTheNewFilesOfAllCommits COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/linted_files)
add_test(NAME Lint.ALinterThatCannotRunFailsCi COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/required_linters)
