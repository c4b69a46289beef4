# What users stored with earlier releases must go on opening. The folders here are theirs, and are
# never edited. Each has a README, which says what that release said of its files.
seedbed_test(released DEPENDS nlohmann_json::nlohmann_json RUNS seedbed
  SLOW FilesOf* FULL SuitesOf*)
