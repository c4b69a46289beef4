# Without these two files, those from the network to sim_env.cc fit into one unit, in which the
# path of a message is inlined. That saves ten instructions for each message.
seedbed_library(world HOT DEPENDS seedbed::core protobuf::libprotobuf
  ALONE disk_volume.cc round_trips.cc)
