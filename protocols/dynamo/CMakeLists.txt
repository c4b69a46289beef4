seedbed_library(dynamo
  DEPENDS seedbed::run seedbed::calls seedbed::clocks seedbed::crdt seedbed::machine seedbed::ring)
