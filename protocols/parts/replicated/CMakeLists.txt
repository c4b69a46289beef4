seedbed_library(replicated
  DEPENDS seedbed::core seedbed::world seedbed::trace seedbed::check seedbed::storage
          seedbed::machine seedbed::raft)

# The released name of this library.
add_library(seedbed_journal INTERFACE)
add_library(seedbed::journal ALIAS seedbed_journal)
set_target_properties(seedbed_journal PROPERTIES EXPORT_NAME journal)
target_link_libraries(seedbed_journal INTERFACE seedbed::replicated)
set_property(GLOBAL APPEND PROPERTY SEEDBED_LIBRARIES seedbed_journal)
