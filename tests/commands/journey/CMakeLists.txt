seedbed_test(journey DEPENDS seedbed::journey test_shell LABELS slow)
if(TARGET journey_test)
  add_dependencies(journey_test seedbed)
endif()
