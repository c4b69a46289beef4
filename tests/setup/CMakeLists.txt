# The set-up on other systems, the version numbers, and the release.
set(here ${CMAKE_CURRENT_SOURCE_DIR})
seedbed_script_test(Setup.ExplainsWhatASystemLacks COMMAND ${here}/systems)
seedbed_script_test(Setup.EstimatesTheTimeThatIsLeft COMMAND ${here}/estimate)
seedbed_script_test(Release.ChecksVersionsBeforeItBuilds COMMAND ${here}/versions)
seedbed_script_test(Release.RunsAsThisBuildDoes COMMAND ${here}/release $<TARGET_FILE:seedbed>
  LABELS slow full PROPERTIES TIMEOUT 14400 RUN_SERIAL ON)
seedbed_script_test(Build.NoticesAnEditOfAPrecompiledHeader COMMAND ${here}/precompiled)
seedbed_script_test(Build.LoadsNoLibraryFromTheCurrentFolder
  COMMAND ${here}/search_path $<TARGET_FILE:seedbed>)
seedbed_script_test(Build.CompilesNoCopyOfTheFormatter LABELS slow
  COMMAND ${here}/formatter ${PROJECT_BINARY_DIR})
