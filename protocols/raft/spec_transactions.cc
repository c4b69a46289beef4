#include "protocols/raft/spec_transactions.h"

#include "protocols/raft/client/transactional.h"
#include "protocols/raft/core/mutants.h"
#include "sim/check/workloads/bank.h"
#include "sim/check/workloads/books.h"
#include "sim/check/workloads/orders.h"
#include "sim/check/workloads/overlap.h"
#include "sim/check/workloads/serializability.h"

namespace seedbed::raft {
namespace {

wire::Guard guard_of(const Setup& setup) { return setup.options_as<wire::Options>().guard(); }

// nullptr if the workload is another one.
template <class T>
std::unique_ptr<Checker> check(const Setup& setup, std::string_view workload,
                               std::string_view name) {
  if (setup.workload != workload) return nullptr;
  auto checker = std::make_unique<T>(std::string(name));
  // A transaction that is a single command needs no guard, and has no excuse without one.
  if (guard_of(setup) != wire::GUARD_NONE || !is_optimistic(setup)) return checker;
  return make_overlap_excused("RAFT-W1", "nobody looks whether what was read still stands",
                              std::move(checker));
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
  return {
      {"Conservation",
       "the sum of all balances never changes, whenever all accounts are read together",
       Evidence::kClients,
       [](const Setup& setup) {
         return check<ConservationChecker>(setup, "bank", "Conservation");
       }},
      {"NoNegative", "no account is overdrawn", Evidence::kClients,
       [](const Setup& setup) { return check<NoNegativeChecker>(setup, "bank", "NoNegative"); }},
      {"Backing", "two accounts that cover for each other are never overdrawn in sum",
       Evidence::kClients,
       [](const Setup& setup) { return check<BackingChecker>(setup, "bank", "Backing"); }},
      {"PaidOnce", "cash that a machine paid out is debited exactly once", Evidence::kClients,
       [](const Setup& setup) { return check<PaidOnceChecker>(setup, "bank", "PaidOnce"); }},
      {"Books", "balances match the ledger, and every debit has its credit", Evidence::kClients,
       [](const Setup& setup) { return check<BooksChecker>(setup, "books", "Books"); }},
      {"Orders", "orders, payments and stock of the shop are consistent, and none is lost",
       Evidence::kClients,
       [](const Setup& setup) { return check<OrdersChecker>(setup, "orders", "Orders"); }},
      {"AsAsked", "every row of the shop comes from a request that was not reported as failed",
       Evidence::kClients,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         if (setup.workload != "orders") return nullptr;
         return std::make_unique<AsAskedChecker>("AsAsked");
       }},
      {"StrictSerializable",
       "strict serializability: as if transactions ran one by one, in real-time order",
       Evidence::kClients,
       [](const Setup& setup) {
         const bool lists = setup.workload == "list_append";
         return check<SerializabilityChecker>(setup, lists ? "list_append" : "registers",
                                              "StrictSerializable");
       }},
  };
}

}  // namespace seedbed::raft
