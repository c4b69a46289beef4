seedbed_library(modes
  DEPENDS seedbed::run seedbed::calls seedbed::raft seedbed::replicated)
