seedbed_test(scenarios DEPENDS seedbed::registry seedbed::explore
  SLOW All/Scenarios.AreJudgedAlikeFromTheirTraces* All/SabotagedScenario.* CrashPoints.*
    EveryProtocol/RecordedOptions.* Progress.AFollower*
  FULL All/Assumptions.*)
