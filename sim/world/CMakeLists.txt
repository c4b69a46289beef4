seedbed_library(world HOT DEPENDS seedbed::core protobuf::libprotobuf)
