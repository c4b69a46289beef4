# Those that stand alone are alike, down to the names of what each keeps to itself.
# Counterexamples and their verifiers run only after a violation.
seedbed_library(check DEPENDS seedbed::core seedbed::history
  COLD_GROUP "/(compat|counterexample|verifier)/" GROUPS /isolation/ /services/ /workloads/
  ALONE linear/staleness.cc model/bank.cc model/collection.cc model/counter.cc model/mutex.cc
        model/queue.cc model/register.cc model/transactions.cc)
