seedbed_library(evidence
  DEPENDS seedbed::run seedbed::calls seedbed::clocks seedbed::crypto seedbed::raft
          seedbed::replicated)
