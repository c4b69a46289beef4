seedbed_library(text DEPENDS seedbed::core seedbed::clocks protobuf::libprotobuf)
