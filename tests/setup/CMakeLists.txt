# The set-up on other systems, the version numbers, and the release. Exit code 77: skipped.
add_test(NAME Setup.ExplainsWhatASystemLacks COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/systems)
add_test(NAME Release.ChecksVersionsBeforeItBuilds COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/versions)
add_test(NAME Release.RunsAsThisBuildDoes
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/release $<TARGET_FILE:seedbed>)
set_tests_properties(Release.RunsAsThisBuildDoes PROPERTIES
  TIMEOUT 7200 LABELS slow RUN_SERIAL ON SKIP_RETURN_CODE 77)
add_test(NAME Build.NoticesAnEditOfAPrecompiledHeader
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/precompiled)
set_tests_properties(Build.NoticesAnEditOfAPrecompiledHeader PROPERTIES SKIP_RETURN_CODE 77)
