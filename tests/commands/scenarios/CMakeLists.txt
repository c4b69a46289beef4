seedbed_test(scenarios DEPENDS seedbed::registry seedbed::explore
  SLOW All/Scenarios.AreJudgedAlikeFromTheirTraces* All/Assumptions.* All/SabotagedScenario.*
    CrashPoints.* EveryProtocol/RecordedOptions.* Progress.AFollower*)
