#include "protocols/raft/spec_transactions.h"

#include "protocols/raft/client/transactional.h"
#include "protocols/raft/core/mutants.h"
#include "sim/check/workloads/overlap.h"
#include "sim/run/standard_checks.h"

namespace seedbed::raft {
namespace {

wire::Guard guard_of(const Setup& setup) { return setup.options_as<wire::Options>().guard(); }

std::unique_ptr<Checker> as_guarded(const Setup& setup, const MakeChecker& make) {
  // A transaction that is a single command needs no guard, and has no excuse without one.
  if (guard_of(setup) != wire::GUARD_NONE || !is_optimistic(setup)) return make();
  return make_overlap_excused("RAFT-W1", "no guard checks that the values read are unchanged",
                              make());
}

}  // namespace

bool has_transactions(const Setup& setup) {
  return setup.workload == "bank" || setup.workload == "list_append" || is_optimistic(setup);
}

bool is_optimistic(const Setup& setup) {
  if (setup.workload == "bank") return guard_of(setup) != wire::GUARD_COMMAND;
  return setup.workload == "books" || setup.workload == "orders" || setup.workload == "registers";
}

std::unique_ptr<Client> make_optimistic_client(Env& env, const Setup& setup,
                                               const RaftClientOptions& options) {
  const Mutant mutant = find_mutant(setup.mutant).value_or(Mutant::kNone);
  return std::make_unique<RaftTransactionalClient>(
      env, setup.servers,
      NumberedCommandsOptions{
          .timeout = options.timeout, .reads = options.reads, .keep_alive = options.keep_alive},
      Guarding{.guard = guard_of(setup), .rules = GuardRules(mutant)});
}

std::vector<CheckSpec> checks_of_transactions() {
  return join_checks(
      {standard_checks({"Conservation", "NoNegative", "Backing", "PaidOnce", "Books", "Orders"},
                       as_guarded),
       {standard_check("AsAsked"), standard_check("StrictSerializable", as_guarded)}});
}

}  // namespace seedbed::raft
