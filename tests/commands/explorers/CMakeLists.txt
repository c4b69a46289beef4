seedbed_test(explorers DEPENDS seedbed::registry seedbed::explore
  SLOW Explorers.FindNothingInCorrectCode Explorers.EveryWholeTrial*)
