# A lean program leaves out the second library (see tools/cli/common/partial_program.h). That has
# what no built-in system needs: certificates, and the checks of histories that users bring.
set(methods accounts collection counter mutex pool priority queue stack stays tallies)
list(TRANSFORM methods REPLACE .+ linear/\\0.cc)
file(GLOB optional CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${methods}
  counterexample/*.cc isolation/proof/*.cc isolation/verifier/*.cc
  isolation/whole_orders.cc linear/sequential.cc services/*.cc workloads/etcd*.cc
  workloads/unique_ids.cc)
list(REMOVE_ITEM optional
  isolation/proof/legal_reads.cc services/service_model.cc
  services/tenure.cc)

# Those that stand alone are alike, down to the names of what each keeps to itself.
# Counterexamples and their verifiers run only after a violation. The checks of services and
# workloads work for each operation, and not for each event.
seedbed_library(check DEPENDS seedbed::core seedbed::history EXCEPT ${optional}
  WARM_GROUPS "/(services|workloads)/" GROUPS /isolation/
  ALONE linear/staleness.cc model/bank.cc model/collection.cc model/counter.cc model/mutex.cc
        model/queue.cc model/register.cc model/transactions.cc)
seedbed_library(check_optional DEPENDS seedbed::check ONLY ${optional}
  WARM_GROUPS "/(counterexample|verifier)/" "/(services|workloads)/" GROUPS /isolation/)
seedbed_link_optional(seedbed_check seedbed::check_optional)
# The two archives call each other, and a program may need a third pass over them.
set_target_properties(seedbed_check PROPERTIES LINK_INTERFACE_MULTIPLICITY 3)
