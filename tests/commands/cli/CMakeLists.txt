# The tests run a program as a user does.
add_subdirectory(program)

seedbed_test(cli DEPENDS seedbed::cli test_shell
  SLOW HuntRecord.* Shrink.LeavesLittle* Check.GivesTheVerdict* Check.WorksFor*
    Replay.NamesTheFirst* HuntStore.* Agreement.* Mistakes.ThatTakeTheProgramAlong*
    Shrink.IsInterrupted* Of/Suggestions.*)
add_dependencies(cli_test cli_program dice_program mover_program mistakes_program seedbed
  seedbed_with_isolation seedbed_without_protocols seedbed_for_programs seedbed_with_raft_lean
  seedbed_without_protocols_lean)

seedbed_python_suites(Commands features_test.py QUICK Features)
