seedbed_library(movable
  DEPENDS seedbed::core seedbed::idempotent seedbed::ring protobuf::libprotobuf)
