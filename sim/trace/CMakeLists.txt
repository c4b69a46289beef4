seedbed_library(trace HOT DEPENDS seedbed::core protobuf::libprotobuf)
