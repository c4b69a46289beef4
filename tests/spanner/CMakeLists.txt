seedbed_test(spanner DEPENDS seedbed::spanner SLOW ScenarioTest.*)
