seedbed_test(tidy SLOW Tree.IsFormatted Tree.HasNoExceptionThatExcusesNothing)
seedbed_script_test(Lint.SelectsTheNewFilesOfAllCommits
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/linted_files)
seedbed_script_test(Lint.TellsWhenALinterCannotRun
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/required_linters)
seedbed_python_suites(Tree real_time_test.py)
