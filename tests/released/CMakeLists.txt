# What users wrote and stored with earlier releases must go on working. The folders here are theirs,
# and are never edited: where a test fails, the library is what has to change. Programs are those
# with a CMakeLists.txt, and tests/consumer builds them; folders of files have a README, which
# says what was said of them. tests/consumer also compiles, without linking, the headers in
# headers*.txt and each folder of examples-3b3874d2, and checks the structs of members.txt.
seedbed_test(released DEPENDS nlohmann_json::nlohmann_json RUNS seedbed
  SLOW FilesOf* FULL SuitesOf*)
foreach(language IN ITEMS python go)
  seedbed_script_test(ProjectsOfbda2e7a5.${language} LABELS slow full
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/projects $<TARGET_FILE:seedbed> ${language}
      ${CMAKE_CURRENT_BINARY_DIR}/venv)
endforeach()
