# Mutations of a sample of each format, in the ordinary suite. With SEEDBED_FUZZ (preset fuzz) also
# history_fuzzer, which searches for inputs by itself (libFuzzer, Clang only):
#   build/fuzz/bin/history_fuzzer -max_total_time=60 CORPUS_FOLDER
if(SEEDBED_FUZZ)
  add_executable(history_fuzzer history_fuzzer.cc read_anything.cc)
  target_include_directories(history_fuzzer PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(history_fuzzer PRIVATE seedbed::formats seedbed_options)
  target_link_options(history_fuzzer PRIVATE -fsanitize=fuzzer)
endif()
if(NOT SEEDBED_LIBRARY_ONLY)
  seedbed_test(fuzz DEPENDS seedbed::formats)
  target_sources(fuzz_test PRIVATE ../history/samples.cc)
endif()
