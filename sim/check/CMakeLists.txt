# Those that stand alone are alike, down to the names of what each keeps to itself.
# Counterexamples and their verifiers run only after a violation. The checks of services and
# workloads work for each operation, and not for each event.
seedbed_library(check DEPENDS seedbed::core seedbed::history
  WARM_GROUPS "/(compat|counterexample|verifier)/" /services/ /workloads/ GROUPS /isolation/
  ALONE linear/staleness.cc model/bank.cc model/collection.cc model/counter.cc model/mutex.cc
        model/queue.cc model/register.cc model/transactions.cc)
