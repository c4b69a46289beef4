# Many other systems spend much of their time in Raft. The warm files describe it, or word reports.
seedbed_library(raft OPTIMISED DEPENDS seedbed::core seedbed::world seedbed::trace seedbed::history
                             seedbed::check seedbed::run seedbed::storage seedbed::calls
  WARM_GROUPS "/(spec|spec_options|spec_scans|words|describe|differing_fields|mutants)[.]cc")
