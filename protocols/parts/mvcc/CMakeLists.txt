seedbed_library(mvcc DEPENDS seedbed::core seedbed::world)
