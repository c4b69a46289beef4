seedbed_test(scenarios DEPENDS seedbed::registry seedbed::explore
  SLOW All/Scenarios.AreJudgedAlikeFromTheirTraces* CrashPoints.TwoPhase* Progress.AFollower*)
