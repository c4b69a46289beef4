#include "protocols/isolation/spec.h"

#include <optional>

#include "protocols/isolation/client.h"
#include "protocols/isolation/invariants.h"
#include "protocols/isolation/invariants_answers.h"
#include "protocols/isolation/server.h"
#include "protocols/isolation/weaknesses.h"
#include "protocols/isolation/words.h"
#include "sim/run/options.h"
#include "sim/run/progress/timing.h"
#include "sim/run/recovery_check.h"
#include "sim/run/standard_checks.h"

namespace seedbed::isolation {
namespace {

Duration ms(int64_t count) { return std::chrono::milliseconds(count); }

std::vector<OptionSpec> option_specs() {
  constexpr int64_t kHourMs = 3'600'000;
  return {
      {.name = "level",
       .meaning = "the isolation level; LEVEL_UNKNOWN is not legal",
       .default_value = wire::SERIALIZABLE},
      {"lock_wait_ms", "how long a transaction waits for a lock, in ms; 0: it aborts at once", 0,
       kHourMs, 300},
      {"idle_ms", "how long a client may be silent before its transaction is aborted, in ms", 1,
       kHourMs, 1000},
      {"request_timeout_ms", "how long a client runs transactions for one attempt, in ms", 0,
       kHourMs, 1500},
      {"checkpoint_every", "log records between two checkpoints", 1, 1'000'000'000, 48},
      {"remembered_commits", "commits whose outcome the server can repeat; 0: 256", 0, 1'000'000},
      {"check_answers", "enables the checks ReadsFresh and ConflictsReal"},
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
  ServerOptions server{.level = level_of(setup),
                       .lock_wait = ms(options.lock_wait_ms()),
                       .idle = ms(options.idle_ms()),
                       .checkpoint_every = static_cast<uint64_t>(options.checkpoint_every()),
                       .rules = rules_of(setup)};
  if (options.remembered_commits() > 0)
    server.remembered_commits = static_cast<size_t>(options.remembered_commits());
  return std::make_unique<Server>(env, server);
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

// A standard check whose promise holds at the levels that give what it `needs`.
CheckSpec check_needing(Needs needs, std::string_view name) {
  return standard_check(name, [needs](const Setup& setup, const MakeChecker& make) {
    return at_level(level_of(setup), needs, reads_of(setup), make());
  });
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
      {"ReadsFresh", "without a snapshot, a read returns the latest committed value",
       Evidence::kWorld,
       [](const Setup& setup) {
         const bool applies = options_of(setup).check_answers() && !has_snapshot(level_of(setup));
         return applies ? make_reads_fresh(log_of(setup)) : nullptr;
       }},
      {"ConflictsReal", "validation fails only if a concurrent transaction wrote a validated key",
       Evidence::kWorld,
       [](const Setup& setup) {
         return options_of(setup).check_answers() ? make_conflicts_real(level_of(setup)) : nullptr;
       }},
  };
}

std::vector<CheckSpec> checks_of_clients() {
  const auto level_is_kept = [](const Setup& setup, const MakeChecker&) {
    return make_isolation_kept(level_of(setup), setup.workload == "list_append");
  };
  return {
      check_needing(Needs::kNoLostUpdate, "Conservation"),
      check_needing(Needs::kNoLostUpdate, "NoNegative"),
      check_needing(Needs::kNoLostUpdate, "PaidOnce"),
      check_needing(Needs::kNoWriteSkew, "Backing"),
      check_needing(Needs::kNoLostUpdate, "Books"),
      check_needing(Needs::kNoWriteSkew, "ForeignKeys"),
      check_needing(Needs::kNoLostUpdate, "Unique"),
      check_needing(Needs::kNoWriteSkew, "Gone"),
      check_needing(Needs::kNoLostUpdate, "Orders"),
      check_needing(Needs::kNoAborted, "AsAsked"),
      check_needing(Needs::kNoLostUpdate, "Lists"),
      standard_check("StrictSerializable", level_is_kept),
      check_needing(Needs::kNoLostUpdate, "Linearizable"),
      standard_check("Progress"),
  };
}

std::vector<CheckSpec> checks() {
  std::vector<CheckSpec> specs = join_checks({checks_of_server(), checks_of_clients()});
  add_assumption(specs, Assumption::kDisksKeep);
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

// A transaction begins, reads at least twice, and commits.
std::optional<Objection> unmet_timing(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  return first_unfit_timeout(
      setup, {{.option = "request_timeout_ms",
               .value_ms = options.request_timeout_ms(),
               .round_trips = 8,
               .syncs = 2},
              {.option = "idle_ms", .value_ms = options.idle_ms(), .round_trips = 2}});
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "isolation",
                    .summary = "transactions on one server, at four isolation levels"};
  spec.ends_by_progress = true;
  spec.unmet_timing = unmet_timing;
  declare_options<wire::Options, option_specs>(spec);
  spec.workloads = {"bank",        "books",     "foreign_keys", "orders",
                    "list_append", "registers", "lookup"};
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
