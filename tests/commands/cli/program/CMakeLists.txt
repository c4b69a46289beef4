# A program with the command line and a protocol of its own.
add_library(test_kv STATIC kv.cc)
target_link_libraries(test_kv PUBLIC seedbed::run seedbed::check PRIVATE seedbed_options)
add_executable(cli_program main.cc)
target_link_libraries(cli_program PRIVATE seedbed::cli test_kv seedbed_options)
target_compile_definitions(cli_program PRIVATE
  SEEDBED_TEST_SCENARIOS="${PROJECT_SOURCE_DIR}/tests/commands/cli")
add_executable(mistakes_program mistakes.cc)
target_link_libraries(mistakes_program PRIVATE seedbed::cli seedbed_options)
add_executable(dice_program dice.cc)
target_link_libraries(dice_program PRIVATE seedbed::cli test_kv seedbed_options)
add_executable(mover_program mover.cc)
target_link_libraries(mover_program PRIVATE seedbed::cli test_kv seedbed_options)
seedbed_compile_as(cold test_kv cli_program mistakes_program dice_program mover_program)
