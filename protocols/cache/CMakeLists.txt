seedbed_library(cache
  DEPENDS seedbed::core seedbed::world seedbed::history seedbed::check seedbed::run
          seedbed::backing seedbed::calls seedbed::ring)
