#include "protocols/calvin/spec.h"

#include <algorithm>

#include "protocols/calvin/calvin.pb.h"
#include "protocols/calvin/checks/exchange.h"
#include "protocols/calvin/checks/invariants.h"
#include "protocols/calvin/checks/speculative_answers.h"
#include "protocols/calvin/client.h"
#include "protocols/calvin/core/partitioning.h"
#include "protocols/calvin/procedures/operation.h"
#include "protocols/calvin/server/server.h"
#include "protocols/calvin/words.h"
#include "protocols/raft/raft.pb.h"
#include "protocols/raft/spec_group.h"
#include "sim/check/payload.h"
#include "sim/check/replicas/work_meter.h"
#include "sim/core/stored_values.h"
#include "sim/run/account_view.h"
#include "sim/run/components/numbered_roles.h"
#include "sim/run/options.h"
#include "sim/run/progress/timing.h"
#include "sim/run/recovery_check.h"
#include "sim/run/scenario.pb.h"
#include "sim/run/standard_checks.h"

namespace seedbed::calvin {
namespace {

using Checked = std::unique_ptr<Checker>;

Duration ms(int64_t count) { return std::chrono::milliseconds(count); }

std::vector<OptionSpec> option_specs() {
  constexpr int64_t kHourMs = 3'600'000;
  constexpr int64_t kMaxEpochs = 1'000'000'000;
  return {
      {"replicas", "servers of each partition; servers / replicas is the number of partitions", 1,
       10'000, 3},
      {"epoch_ms", "how long a leader collects requests for one batch, in ms", 1, kHourMs, 10},
      {"idle_epoch_ms", "the length of an epoch without requests, in ms", 1, kHourMs, 50},
      {"election_timeout_ms", "the election timeout of each partition's Raft group, in ms", 1,
       kHourMs, 150},
      {"request_timeout_ms", "how long a client waits before it asks another server, in ms", 0,
       kHourMs, 600},
      {"checkpoint_every", "log entries between two checkpoints; 0: no checkpoints", 0, kMaxEpochs,
       100},
      {"keep_epochs", "epochs for which batches and remote reads are kept at least", 0, kMaxEpochs,
       600},
      {"batches_per_reply", "the most batches in the reply to one request", 1, kMaxEpochs, 200},
      {"epochs_ahead", "epochs that a leader may propose beyond its last complete one", 1,
       kMaxEpochs, 100},
      {"server_timeout_ms", "how long a server holds a request, in ms", 1, kHourMs, 2000},
      {"asynchronous", "a leader's replica executes a batch and answers before it is committed"},
  };
}

bool checks_recovery(const Setup& setup) {
  return setup.scenario != nullptr && setup.scenario->check_recovery();
}

const wire::Options& options_of(const Setup& setup) { return setup.options_as<wire::Options>(); }

Rules rules_of(const Setup& setup) {
  return Rules(find_mutant(setup.mutant).value_or(Mutant::kNone));
}

Layout layout_of(const Setup& setup) {
  return Layout(setup.servers, static_cast<uint32_t>(options_of(setup).replicas()));
}

std::unique_ptr<Process> make_process(Env& env, const Setup& setup) {
  const wire::Options& options = options_of(setup);
  ServerOptions server;
  server.group = raft::group_options(setup, {}, ms(options.election_timeout_ms()));
  // A follower that lags slightly catches up from the log, which is cheaper than a snapshot.
  server.group.config.trailing_entries = 20;
  server.group.snapshot_entries = static_cast<uint64_t>(options.checkpoint_every());
  server.epoch = ms(options.epoch_ms());
  server.idle_epoch = ms(options.idle_epoch_ms());
  server.keep = static_cast<Epoch>(options.keep_epochs());
  server.batches_per_reply = static_cast<Epoch>(options.batches_per_reply());
  server.epochs_ahead = static_cast<Epoch>(options.epochs_ahead());
  server.patience = ms(options.server_timeout_ms());
  server.asynchronous = options.asynchronous();
  server.rules = rules_of(setup);
  server.reports_retention = checks_recovery(setup);
  return std::make_unique<Server>(env, layout_of(setup), std::move(server));
}

std::unique_ptr<Client> make_client(Env& env, const Setup& setup) {
  return std::make_unique<CalvinClient>(env, layout_of(setup),
                                        ms(options_of(setup).request_timeout_ms()));
}

// A transaction goes to the partition of its first key.
std::vector<NodeId> entry_servers(const Setup& setup, const Operation& operation) {
  const Layout layout = layout_of(setup);
  return layout.members(partition_of(home_key(operation), layout.partitions()));
}

std::vector<NodeId> keepers_of(const Setup& setup, std::string_view account) {
  const Layout layout = layout_of(setup);
  return layout.members(partition_of(account, layout.partitions()));
}

// No event has the content of a checkpoint, so a server's balances are unknown after it begins one.
std::vector<BalanceChange> balances_in(const TraceEvent& event) {
  if (payload_as<wire::Began>(event) != nullptr) return {BalanceChange()};
  std::vector<BalanceChange> changes;
  if (const auto* executed = payload_as<wire::Executed>(event)) {
    for (const wire::Value& change : executed->changes())
      changes.push_back({.account = change.key(), .balance = decode_number(change.value())});
  }
  return changes;
}

const AccountView kAccounts("calvin", keepers_of, [] { return BalanceReader(balances_in); });

// Safety holds however many servers fail. Progress needs a majority of each partition's servers.
Tolerance survives(const Setup& setup) {
  const Layout layout = layout_of(setup);
  size_t smallest_group = setup.servers.size();
  for (uint32_t partition = 0; partition < layout.partitions(); ++partition) {
    smallest_group = std::min(smallest_group, layout.members(Partition{partition}).size());
  }
  return {.servers_down = static_cast<uint32_t>(setup.servers.size()),
          .servers_lost = static_cast<uint32_t>(smallest_group > 0 ? (smallest_group - 1) / 2 : 0),
          .survives_power_loss = true,
          .clock_drift_ppm = 1'000'000,
          .clock_error = 24h};
}

// A transaction is replicated, its batch is fetched by the other partitions, and they exchange
// their reads.
std::optional<Objection> unmet_timing(const Setup& setup) {
  const TimeoutNeed request{.option = "request_timeout_ms",
                            .value_ms = options_of(setup).request_timeout_ms(),
                            .round_trips = 8,
                            .syncs = 4,
                            .expiries = 1};
  return first_unfit_timeout(setup,
                             {election_timeout(options_of(setup).election_timeout_ms()), request});
}

// Without the last server of a partition, keys would move to other partitions.
bool needs_server(const Setup& setup, NodeId server) {
  const Layout layout = layout_of(setup);
  return layout.members(layout.partition_of(server)).size() == 1;
}

// --- Checks ---

OrderPtr order_of(const Setup& setup) { return setup.views->get<Order>(layout_of(setup)); }

// Factories of checks, by the shared views that they need.
using OfOrder = Checked (*)(OrderPtr order);
using OfReports = Checked (*)(ReportsPtr reports);
using OfStates = Checked (*)(ReportsPtr reports, ExplanationsPtr explanations);

ReportsPtr reports_of(const Setup& setup) {
  return setup.views->get<Reports>(order_of(setup), options_of(setup).asynchronous());
}

Checked make(OfOrder checker, const Setup& setup) { return checker(order_of(setup)); }
Checked make(OfReports checker, const Setup& setup) { return checker(reports_of(setup)); }
Checked make(OfStates checker, const Setup& setup) {
  const ReportsPtr reports = reports_of(setup);
  return checker(reports, setup.views->get<Explanations>(reports));
}

// Asynchronous replication excuses some findings in the clients' history.
Checked as_promised(const Setup& setup, const MakeChecker& standard) {
  if (!options_of(setup).asynchronous()) return standard();
  return make_excused(standard(), standard(),
                      setup.views->get<SpeculativeAnswers>(order_of(setup)));
}

raft::Groups groups_of(const Setup& setup) {
  const Layout layout = layout_of(setup);
  raft::Groups groups{.election_timeout = ms(options_of(setup).election_timeout_ms())};
  for (uint32_t partition = 0; partition < layout.partitions(); ++partition) {
    groups.members.push_back(layout.members(Partition{partition}));
  }
  return groups;
}

template <class Maker>
CheckSpec seen_in_the_world(std::string name, std::string promise, Maker checker) {
  return {std::move(name),
          std::move(promise),
          Evidence::kWorld,
          [checker](const Setup& setup) { return make(checker, setup); },
          {}};
}

// A check that does not apply to speculative execution, and so runs only in synchronous mode.
template <class Maker>
CheckSpec seen_if_synchronous(std::string name, std::string promise, Maker checker) {
  return {std::move(name),
          std::move(promise),
          Evidence::kWorld,
          [checker](const Setup& setup) {
            return options_of(setup).asynchronous() ? nullptr : make(checker, setup);
          },
          {}};
}

// A check of retained data, which runs only with check_recovery.
CheckSpec seen_with_recovery(std::string name, std::string promise,
                             Checked (*checker)(OrderPtr order, Epoch keep)) {
  return {std::move(name),
          std::move(promise),
          Evidence::kWorld,
          [checker](const Setup& setup) -> Checked {
            if (!checks_recovery(setup)) return nullptr;
            return checker(order_of(setup), static_cast<Epoch>(options_of(setup).keep_epochs()));
          },
          {}};
}

// Checks of causes come before checks of their consequences. In asynchronous mode, the
// checks ignore the execution of batches that are never committed (checks/reports.h).
std::vector<CheckSpec> checks_of_the_order() {
  return {
      seen_in_the_world("OneBatch",
                        "the replicated log of each partition has exactly one batch per epoch",
                        make_one_batch),
      seen_in_the_world("OneOrder",
                        "every server executes transactions in the order of the replicated logs",
                        make_one_order),
      seen_in_the_world("GrantOrder", "locks are granted in log order", make_grant_order),
      seen_in_the_world("Footprints",
                        "a transaction reads and writes only keys of its declared footprint",
                        make_footprints),
      seen_in_the_world("EqualStates", "after the same epoch, all replicas have the same state",
                        make_equal_states),
      seen_in_the_world("SerialOracle",
                        "each server's state equals the result of a serial execution in log order",
                        make_serial_oracle),
      seen_if_synchronous("RestartsOnce",
                          "a transaction that must restart is sequenced again exactly once",
                          make_restarts_once),
      seen_if_synchronous("TrueAnswers",
                          "a client gets the answer that a serial execution in log order gives",
                          make_true_answers),
      {"Finishes", "once the faults are over, every server executes the logs to their end",
       Evidence::kWorld,
       [](const Setup& setup) { return metered(make_finishes(reports_of(setup)), *setup.views); }},
      {"Durable",
       "a transaction is answered only when it is in a durable, replicated log",
       Evidence::kWorld,
       [](const Setup& setup) {
         const OrderPtr order = order_of(setup);
         return options_of(setup).asynchronous() ? make_lost_answers(order) : make_durable(order);
       },
       {}},
      seen_with_recovery(
          "Retains",
          "servers keep the batches, remote reads and checkpoints that other partitions rely on",
          make_retains),
      recovery_check(),
      seen_with_recovery("Shares",
                         "servers send batches and remote reads at once, and again on request",
                         make_shares),
      seen_with_recovery(
          "Forgets", "servers announce their checkpoints, and drop data that no partition needs",
          make_forgets),
  };
}

std::vector<ProbeSpec> probes() {
  return {
      {"calvin.took_over", "a server became leader of its partition's replica group"},
      {"calvin.stepped_down", "a leader was deposed, and continued as a follower"},
      {"calvin.restarted", "a transaction's footprint had changed, and it was sequenced again"},
      {"calvin.recovered_from_checkpoint", "a restarted server recovered from a checkpoint"},
      {"calvin.asked_another_replica", "a server fetched missing data from another replica"},
      {"calvin.gave_up",
       "a server had executed batches that were lost, and restarted from its checkpoint"},
      {"calvin.differed", "a server's state differed from its leader's, so it exited"},
      {"calvin.caught_up_by_checkpoint",
       "a server was too far behind, and installed another server's checkpoint"},
  };
}

std::vector<ContinuationSpec> continuations() {
  return {
      {"Finishes", "the timer that asks other partitions for missing batches and reads", "Ask"}};
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "calvin",
                    .summary = "deterministic transactions, ordered before they run"};
  spec.ends_by_progress = true;
  spec.continuations = continuations();
  spec.unmet_timing = unmet_timing;
  declare_options<wire::Options, option_specs>(spec);
  spec.workloads = {"bank",        "books",     "foreign_keys", "orders",
                    "list_append", "registers", "lookup"};
  spec.survives = survives;
  spec.needs_server = needs_server;
  spec.objects_to = objection_to_numbers;
  spec.make_process = make_process;
  spec.make_client = make_client;
  spec.entry_servers = entry_servers;
  spec.orders = {std::string(kTimeOut)};
  spec.checks =
      join_checks({checks_of_the_order(), checks_of_workloads(spec.workloads, as_promised),
                   raft::group_checks(groups_of)});
  add_assumption(spec.checks, Assumption::kDisksKeep);
  spec.guarantees = {{Guarantee::kCoherence, {"EqualStates", "OneOrder", "OneBatch"}, ""},
                     {Guarantee::kIsolation,
                      {"SerialOracle", "StrictSerializable", "Conservation", "Books", "Unique",
                       "Orders", "Linearizable"},
                      ""},
                     {Guarantee::kDurability, {"Durable"}, ""}};
  spec.mutants = mutant_specs(mutants());
  spec.probes = probes();
  spec.weaknesses = {
      {"CAL-W1",
       "with asynchronous replication, acknowledged writes are lost when the leader fails",
       std::nullopt},
      {"CAL-W2",
       "starvation: a transaction restarts again and again because others change its footprint",
       std::nullopt},
  };
  spec.leads = leads;
  spec.caption = caption;
  spec.content = content;
  spec.part = [](const Setup& setup, NodeId server) {
    return fmt::format("partition {}", number(layout_of(setup).partition_of(server)));
  };
  return spec;
}

}  // namespace seedbed::calvin
