# The tests run a program as a user does.
add_subdirectory(program EXCLUDE_FROM_ALL)

seedbed_test(cli DEPENDS seedbed::cli test_shell LABELS slow
  RUNS cli_program dice_program mover_program mistakes_program seedbed seedbed_with_isolation
    seedbed_without_protocols seedbed_for_programs seedbed_with_raft_lean
    seedbed_without_protocols_lean
  FULL */Suggestions.AfterAViolation* Shrink.LeavesLittle* Mistakes.ThatTakeTheProgramAlong*)

seedbed_python_suites(Commands features_test.py)
