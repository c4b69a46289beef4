# The page of --html. The tests in the browser are in web/test. A script exits with 77 if npm, its
# packages or Chromium are not to be had.
set(here ${CMAKE_CURRENT_SOURCE_DIR})
seedbed_script_test(Page.BundleNamesItsSourcesAndIsSmall COMMAND ${here}/sources)
seedbed_script_test(Page.BundleIsThatOfAFreshBuild LABELS slow
  COMMAND ${here}/with_packages ${CMAKE_CURRENT_BINARY_DIR}/rebuild rebuild)
seedbed_script_test(Page.WorksInTheBrowser HAS_CASES LABELS slow
  COMMAND ${here}/with_packages ${CMAKE_CURRENT_BINARY_DIR}/browser browser $<TARGET_FILE:seedbed>)
