#include "protocols/isolation/spec.h"

#include <algorithm>
#include <optional>

#include "protocols/isolation/client.h"
#include "protocols/isolation/invariants.h"
#include "protocols/isolation/server.h"
#include "protocols/isolation/weaknesses.h"
#include "protocols/isolation/words.h"
#include "sim/check/linear/linearizability_checker.h"
#include "sim/check/model/model.h"
#include "sim/check/replicas/progress.h"
#include "sim/check/workloads/bank.h"
#include "sim/check/workloads/books.h"
#include "sim/check/workloads/constraints.h"
#include "sim/check/workloads/lists.h"
#include "sim/check/workloads/orders.h"
#include "sim/run/recovery_check.h"

namespace seedbed::isolation {
namespace {

using Checked = std::unique_ptr<Checker>;

Duration ms(int64_t count) { return std::chrono::milliseconds(count); }

const wire::Options& default_options() {
  static const wire::Options options = [] {
    wire::Options defaults;
    defaults.set_level(wire::SERIALIZABLE);
    defaults.set_lock_wait_ms(300);
    defaults.set_idle_ms(1000);
    defaults.set_request_timeout_ms(1500);
    defaults.set_checkpoint_every(48);
    return defaults;
  }();
  return options;
}

std::vector<OptionSpec> option_specs() {
  constexpr int64_t kHourMs = 3'600'000;
  return {
      {"level", "the isolation level; LEVEL_UNKNOWN is not legal"},
      {"lock_wait_ms", "how long a transaction waits for a lock, in ms; 0: it aborts at once", 0,
       kHourMs},
      {"idle_ms", "how long a client may be silent before its transaction is aborted, in ms", 1,
       kHourMs},
      {"request_timeout_ms", "how long a client runs transactions for one attempt, in ms", 0,
       kHourMs},
      {"checkpoint_every", "log records between two checkpoints", 1, 1'000'000'000},
  };
}

const wire::Options& options_of(const Setup& setup) { return setup.options_as<wire::Options>(); }

Rules rules_of(const Setup& setup) {
  return Rules(find_mutant(setup.mutant).value_or(Mutant::kNone));
}

Level level_of(const Setup& setup) {
  switch (options_of(setup).level()) {
    case wire::READ_COMMITTED: return Level::kReadCommitted;
    case wire::LOCKS: return Level::kLocks;
    case wire::SNAPSHOT: return Level::kSnapshot;
    default: return Level::kSerializable;
  }
}

std::unique_ptr<Process> make_process(Env& env, const Setup& setup) {
  const wire::Options& options = options_of(setup);
  return std::make_unique<Server>(
      env, ServerOptions{.level = level_of(setup),
                         .lock_wait = ms(options.lock_wait_ms()),
                         .idle = ms(options.idle_ms()),
                         .checkpoint_every = static_cast<uint64_t>(options.checkpoint_every()),
                         .rules = rules_of(setup)});
}

std::unique_ptr<Client> make_client(Env& env, const Setup& setup) {
  return std::make_unique<IsolationClient>(
      env, setup.servers.front(), ms(options_of(setup).request_timeout_ms()), rules_of(setup));
}

std::optional<Objection> objects_to(const Setup& setup) {
  if (options_of(setup).level() != wire::LEVEL_UNKNOWN) return std::nullopt;
  return Objection{"options.level",
                   "options.level must be READ_COMMITTED, LOCKS, SNAPSHOT or SERIALIZABLE"};
}

// It must come back, whatever it goes through: there is no other.
Tolerance survives(const Setup& setup) {
  return {.servers_down = static_cast<uint32_t>(setup.servers.size()),
          .servers_lost = 0,
          .survives_power_loss = true,
          .clock_drift_ppm = 1'000'000,
          .clock_error = 24h};
}

// --- Checks ---

CommitLogPtr log_of(const Setup& setup) {
  return setup.views->get<CommitLog>(setup.servers.empty() ? NodeId{1} : setup.servers.front());
}

StaleReadsPtr reads_of(const Setup& setup) { return setup.views->get<StaleReads>(log_of(setup)); }

// A check of histories, where one of those workloads is run.
template <class T>
CheckSpec seen_by_clients(std::string name, std::string promise,
                          std::vector<std::string_view> workloads, Needs needs) {
  auto make = [name, workloads, needs](const Setup& setup) -> Checked {
    const bool asked =
        std::find(workloads.begin(), workloads.end(), setup.workload) != workloads.end();
    if (!asked) return nullptr;
    return at_level(level_of(setup), needs, reads_of(setup), std::make_unique<T>(name));
  };
  return {std::move(name), std::move(promise), Evidence::kClients, std::move(make), {}};
}

std::vector<CheckSpec> checks_of_server() {
  return {
      {"Durable", "a commit is acknowledged only when it is durable", Evidence::kWorld,
       [](const Setup& setup) { return make_durable(log_of(setup)); }},
      {"AbortStands", "a transaction that was reported as aborted never commits", Evidence::kWorld,
       [](const Setup& setup) { return make_abort_stands(log_of(setup)); }},
      {"ReadsStand", "what a transaction has read does not change before it commits",
       Evidence::kWorld,
       [](const Setup& setup) { return make_reads_stand(reads_of(setup), level_of(setup)); }},
      {"ExactlyOnce", "an operation that is retried commits at most once", Evidence::kWorld,
       [](const Setup& setup) { return make_exactly_once(log_of(setup), level_of(setup)); }},
      {"CheckpointOK", "a checkpoint equals the state that replaying the log before it gives",
       Evidence::kWorld, [](const Setup& setup) { return make_checkpoint_ok(log_of(setup)); }},
      recovery_check(),
  };
}

std::vector<CheckSpec> checks_of_clients() {
  return {
      seen_by_clients<ConservationChecker>(
          "Conservation",
          "the sum of all balances never changes, whenever all accounts are read together",
          {"bank"}, Needs::kNoLostUpdate),
      seen_by_clients<NoNegativeChecker>("NoNegative", "no account is overdrawn", {"bank"},
                                         Needs::kNoLostUpdate),
      seen_by_clients<PaidOnceChecker>("PaidOnce",
                                       "cash that a machine paid out is debited exactly once",
                                       {"bank"}, Needs::kNoLostUpdate),
      seen_by_clients<BackingChecker>(
          "Backing", "two accounts that cover for each other are never overdrawn in sum", {"bank"},
          Needs::kNoWriteSkew),
      seen_by_clients<BooksChecker>("Books",
                                    "balances match the ledger, and every debit has its credit",
                                    {"books"}, Needs::kNoLostUpdate),
      seen_by_clients<ForeignKeysChecker>("ForeignKeys",
                                          "no foreign key refers to a customer who does not exist",
                                          {"foreign_keys"}, Needs::kNoWriteSkew),
      seen_by_clients<UniqueChecker>(
          "Unique", "the unique index holds: no two customers have the same address",
          {"foreign_keys"}, Needs::kNoLostUpdate),
      seen_by_clients<GoneChecker>("Gone",
                                   "a deleted row stays deleted until somebody inserts it again",
                                   {"foreign_keys"}, Needs::kNoWriteSkew),
      seen_by_clients<OrdersChecker>(
          "Orders", "orders, payments and stock of the shop are consistent, and none is lost",
          {"orders"}, Needs::kNoLostUpdate),
      seen_by_clients<AsAskedChecker>(
          "AsAsked", "every row of the shop comes from a request that was not reported as failed",
          {"orders"}, Needs::kNoAborted),
      seen_by_clients<ListsChecker>("Lists",
                                    "every read of a list shows the same order of appends: all "
                                    "that succeeded, none that failed",
                                    {"list_append"}, Needs::kNoLostUpdate),
      {"StrictSerializable",
       "strict serializability: as if transactions ran one by one, in real-time order",
       Evidence::kClients,
       [](const Setup& setup) -> Checked {
         if (setup.workload != "list_append" && setup.workload != "registers") return nullptr;
         return make_isolation_kept(level_of(setup), setup.workload == "list_append");
       }},
      {"Linearizable",
       "linearizability: each operation takes effect at one instant between call and return",
       Evidence::kClients,
       [](const Setup& setup) -> Checked {
         if (setup.workload != "lookup") return nullptr;
         return at_level(
             level_of(setup), Needs::kNoLostUpdate, reads_of(setup),
             std::make_unique<LinearizabilityChecker>("Linearizable", key_value_model()));
       }},
      {"Progress", "once the faults are over, every client gets answers again", Evidence::kClients,
       [](const Setup& setup) {
         return std::make_unique<ProgressChecker>("Progress", setup.clients, setup.liveness_bound);
       }},
  };
}

std::vector<CheckSpec> checks() {
  std::vector<CheckSpec> specs = checks_of_server();
  for (CheckSpec& spec : checks_of_clients()) specs.push_back(std::move(spec));
  for (CheckSpec& spec : specs) spec.assumes.push_back(Assumption::kDisksKeep);
  return specs;
}

std::vector<ProbeSpec> probes() {
  return {
      {"isolation.conflict",
       "validation failed: another transaction had written what this one read or wrote"},
      {"isolation.wounded", "wound-wait: an older transaction aborted a younger one for its locks"},
      {"isolation.lock_timeout", "a transaction waited for a lock for too long"},
      {"isolation.left_open", "a client abandoned an open transaction"},
      {"isolation.torn_tail_recovered", "recovery truncated a torn record at the end of the log"},
      {"isolation.recovered_from_checkpoint", "recovery began from a checkpoint"},
      {"isolation.refused_to_start",
       "recovery found that the disk had lost synced data, and refused to start"},
  };
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "isolation",
                    .summary = "transactions on one server, at four isolation levels"};
  spec.default_options = &default_options();
  spec.workloads = {"bank",        "books",     "foreign_keys", "orders",
                    "list_append", "registers", "lookup"};
  spec.options = option_specs();
  spec.objects_to = objects_to;
  spec.survives = survives;
  spec.needs_server = [](const Setup& setup, NodeId server) {
    return server == setup.servers.front();
  };
  spec.make_process = make_process;
  spec.make_client = make_client;
  spec.checks = checks();
  spec.guarantees = {{Guarantee::kCoherence,
                      {},
                      "there is a single server, and so no other replica to compare with"},
                     {Guarantee::kIsolation,
                      {"StrictSerializable", "ReadsStand", "Conservation", "Backing", "Books",
                       "Unique", "Orders", "Linearizable"},
                      ""},
                     {Guarantee::kDurability, {"Durable", "CheckpointOK"}, ""}};
  spec.mutants = mutant_specs(mutants());
  spec.probes = probes();
  spec.weaknesses = {
      {"ISO-W1", "lost update: READ_COMMITTED does not detect concurrent read-modify-write",
       std::nullopt},
      {"ISO-W2", "write skew: snapshot isolation detects write-write conflicts only", std::nullopt},
  };
  spec.content = content;
  return spec;
}

}  // namespace seedbed::isolation
