#include "protocols/evidence/spec.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>
#include <vector>

#include "protocols/evidence/checks/checks.h"
#include "protocols/evidence/client.h"
#include "protocols/evidence/server.h"
#include "protocols/evidence/verifier.h"
#include "protocols/evidence/words.h"
#include "protocols/parts/replicated/invariants_redirects.h"
#include "protocols/parts/replicated/spec_state_machine.h"
#include "protocols/raft/spec.h"
#include "protocols/raft/spec_group.h"
#include "sim/check/linear/staleness_checker.h"
#include "sim/check/payload.h"
#include "sim/run/defaults.h"
#include "sim/run/options.h"
#include "sim/run/progress/timing.h"
#include "sim/run/scenario.pb.h"
#include "sim/run/standard_checks.h"

namespace seedbed::evidence {
namespace {

std::vector<OptionSpec> option_specs() {
  return {
      {"ttl_ms", "greatest age of valid evidence, in milliseconds", 200, 3'600'000, 1000},
      {"seal_ms", "pause between two rounds of signatures, in milliseconds", 1, 120, 40},
      {"snapshot_entries", "log entries between two snapshots", 1, 1'000'000, 100},
      {"archived_versions", "versions of each key that get_archived can fetch", 0, 1'000'000, 0},
      {"cached_signatures", "valid signatures that a verifier remembers", 1, 1'000'000,
       int64_t{Verifier::kCachedSignatures}},
      {"leaked_keys", "for tests: verifiers trust keys with which the faulty cache forges"},
  };
}

const wire::Options& options_in(const Setup& setup) { return setup.options_as<wire::Options>(); }

Duration ttl_of(const Setup& setup) {
  return std::chrono::milliseconds(options_in(setup).ttl_ms());
}

std::optional<Objection> objection_to(const Setup& setup) {
  const run::Clocks& clocks = (setup.scenario ? *setup.scenario : default_scenario()).clocks();
  if (clocks.has_declared_drift_ppm() && clocks.declared_drift_ppm() < clocks.max_drift_ppm()) {
    return Objection{"clocks.declared_drift_ppm",
                     "clocks.declared_drift_ppm is below clocks.max_drift_ppm: use the fault "
                     "lying_clock to break the interval clock"};
  }
  const Duration needed = 3 * std::chrono::milliseconds(options_in(setup).seal_ms()) +
                          6 * std::chrono::microseconds(VALUE_OR_DEFAULT(clocks, uncertainty_us));
  if (ttl_of(setup) >= needed) return std::nullopt;
  return Objection{"options.ttl_ms",
                   fmt::format("evidence would be stale before it is signed: options.seal_ms and "
                               "clocks.uncertainty_us need options.ttl_ms of at least {}",
                               std::chrono::ceil<std::chrono::milliseconds>(needed).count())};
}

// The workload "register" with a get for each cas, which evidence of a bounded age cannot decide.
// With an archive, that get is of a version that the client has written, until the faults end.
class DocumentsWorkload final : public Workload {
 public:
  DocumentsWorkload(Env& env, const run::Workload& workload, uint64_t last_archived_read)
      : writer_(number(clocks::replica_of(env.self(), number(env.incarnation())))),
        last_archived_read_(last_archived_read),
        register_(make_workload("register", env.scheduler().choices(),
                                fmt::format("c{}", number(env.self())),
                                static_cast<uint64_t>(VALUE_OR_DEFAULT(workload, keys)),
                                {.odd_values = static_cast<uint64_t>(workload.odd_values_percent()),
                                 .at_once = static_cast<uint64_t>(workload.at_once_percent()),
                                 .odd_data = static_cast<uint64_t>(workload.odd_data_percent())})) {
  }

  Operation next(uint64_t number) override {
    Operation operation = register_->next(number);
    if (operation.function == kPut || operation.function == kDelete) {
      wire::Dot write;
      write.set_writer(writer_);
      write.set_operation(number);
      archived_reads_.push_back(get_archived(operation.key, write));
    }
    if (operation.function != kCas) return operation;
    if (number > last_archived_read_ || archived_reads_.empty())
      return Operation::get(operation.key);
    constexpr size_t kRecentWrites = 5;
    const size_t writes = archived_reads_.size();
    return archived_reads_[writes - 1 - number % std::min(writes, kRecentWrites)];
  }
  bool follows_at_once(uint64_t number) const override {
    return register_->follows_at_once(number);
  }

 private:
  uint64_t writer_;
  uint64_t last_archived_read_;  // the number of an operation; 0 without an archive
  std::unique_ptr<Workload> register_;
  std::vector<Operation> archived_reads_;  // one for each write of this incarnation
};

std::unique_ptr<Workload> make_documents(Env& env, const Setup& setup, uint64_t operations) {
  const bool has_archive = options_in(setup).archived_versions() > 0;
  return std::make_unique<DocumentsWorkload>(env, setup.scenario->workload(),
                                             has_archive ? operations : 0);
}

// The probes for each verdict and each stage, in the order of their enums.
constexpr auto kVerdictProbes = std::to_array<std::string_view>(
    {"evidence.accepted", "evidence.unknown_signer", "evidence.wrong_key", "evidence.not_included",
     "evidence.not_owned", "evidence.too_old", "evidence.rolled_back", "evidence.no_quorum",
     "evidence.wrong_version"});
constexpr auto kStageProbes =
    std::to_array<std::string_view>({"evidence.archived", "evidence.created", "evidence.validated",
                                     "evidence.active", "evidence.stale", "evidence.expired"});

class Coverage final : public EventSink {
 public:
  explicit Coverage(std::function<void(std::string_view)> reached) : reached_(std::move(reached)) {}

  EventKinds interests() const override { return EventKinds(EventKind::kProbe); }
  bool needs(Topic topic) const override { return is_about<wire::Verified, wire::Applied>(topic); }
  void on_event(const TraceEvent& event) override {
    if (const auto* verified = payload_as<wire::Verified>(event)) {
      reached_(kVerdictProbes.at(verified->verdict()));
      if (verified->has_archived() && verified->verdict() == wire::ACCEPTED) {
        reached_("evidence.archived_read");
      }
    }
    const auto* applied = payload_as<wire::Applied>(event);
    if (applied == nullptr || applied->position() <= position_) return;
    position_ = applied->position();
    for (const wire::Transition& move : applied->transitions()) {
      if (move.to() != wire::NONE) reached_(kStageProbes.at(move.to()));
    }
  }

 private:
  std::function<void(std::string_view)> reached_;
  uint64_t position_ = 0;
};

std::vector<ProbeSpec> probes() {
  std::vector<ProbeSpec> all{
      {"evidence.write_rejected", "a write had a bad signature"},
      {"evidence.archived_read", "a client verified a version from the archive"}};
  for (size_t i = 0; i < kVerdictProbes.size(); ++i) {
    all.push_back(
        {std::string(kVerdictProbes[i]),
         "a verifier's verdict was " + wire::Verdict_Name(static_cast<wire::Verdict>(i))});
  }
  for (size_t i = 0; i < kStageProbes.size(); ++i) {
    all.push_back({std::string(kStageProbes[i]),
                   "evidence became " + wire::Stage_Name(static_cast<wire::Stage>(i))});
  }
  return all;
}

std::shared_ptr<Ledger> ledger_of(const Setup& setup) {
  return setup.views->get<Ledger>(setup.servers, ttl_of(setup), excess_delay(setup));
}

CheckSpec check_spec(const std::string& name, std::string promise, MakeCheck* make) {
  return {name, std::move(promise), Evidence::kWorld,
          [name, make](const Setup& setup) { return make(name, ledger_of(setup)); }};
}

// The first check that fails names the verdict, so causes come before their consequences.
std::vector<CheckSpec> checks() {
  std::vector<CheckSpec> own{
      check_spec("Lifecycle", "evidence moves along the lifecycle on time, alike on all replicas",
                 make_lifecycle),
      check_spec("Unforgeable", "a verifier rejects evidence with any one defect",
                 make_unforgeable),
      check_spec("Existence", "an accepted value is a committed leaf of the key that was asked for",
                 make_existence),
      check_spec("Consistency", "a version vector has exactly the writes before it, and only grows",
                 make_consistency),
      check_spec("Ownership", "a version's owner has written it, and it is stored once",
                 make_ownership),
      check_spec("Freshness", "an accepted value was its key's latest within the TTL",
                 make_freshness),
      check_spec("Durability", "a majority has signed an accepted value, each after its fsync",
                 make_durability),
      check_spec("Complete", "unaltered evidence is accepted unless it is old", make_complete),
      check_spec("OnlyVerified", "a client returns only what accepted evidence proves",
                 make_only_verified),
      {"Archive", "a key's last versions can be fetched, each by the write that made it",
       Evidence::kWorld,
       [](const Setup& setup) {
         const auto versions = static_cast<uint64_t>(options_in(setup).archived_versions());
         return versions == 0 ? nullptr : make_archive(ledger_of(setup), versions);
       }},
      {"BoundedStaleness", "no get returns a value that was replaced more than the TTL before",
       Evidence::kClients,
       [](const Setup& setup) {
         return without_archived_reads(
             std::make_unique<StalenessChecker>("BoundedStaleness", ttl_of(setup)));
       }},
      {"Redirects", replicated::kRedirectsPromise, Evidence::kWorld,
       [](const Setup&) {
         return std::make_unique<
             replicated::Redirects<wire::Access::Response, wire::Fetch::Response>>();
       }},
      standard_check("Progress")};
  add_assumption(own, Assumption::kClocksAgree,
                 {"Lifecycle", "Freshness", "BoundedStaleness", "Progress"});
  add_assumption(own, Assumption::kServersUp, {"Progress"});
  std::vector<CheckSpec> all = join_checks({replicated::state_machine_checks(), own});
  add_assumption(all, Assumption::kDisksKeep);
  return all;
}

// Evidence must be logged, signed by a quorum and logged twice more before it expires.
std::optional<Objection> unmet_timing(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  return first_unfit_timeout(
      setup, {{.option = "ttl_ms", .value_ms = options.ttl_ms(), .round_trips = 10, .syncs = 8}});
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "evidence",
                    .summary = "key-value store whose values carry verifiable proofs"};
  spec.ends_by_progress = true;
  spec.unmet_timing = unmet_timing;
  declare_options<wire::Options, option_specs>(spec);
  spec.objects_to = objection_to;
  spec.workloads = {"documents", "lookup"};
  spec.own_workloads = {{.name = "documents",
                         .meaning = "about two gets for each put or delete, on a few keys",
                         .make = make_documents}};
  // The interval clock must hold, so no fault may change a clock.
  spec.survives = [](const Setup& setup) {
    return Tolerance{.servers_down = static_cast<uint32_t>(setup.servers.size()),
                     .servers_lost = static_cast<uint32_t>(setup.servers.size() - 1) / 2,
                     .survives_power_loss = true};
  };
  spec.make_process = [](Env& env, const Setup& setup) {
    auto group = raft::group_options(setup, setup.servers, replicated::election_timeout_for(setup));
    group.snapshot_entries = static_cast<uint64_t>(options_in(setup).snapshot_entries());
    const Rules rules(find_planted(mutants(), setup.mutant).value_or(Mutant::kNone));
    return std::make_unique<Server>(env, group, options_in(setup), rules);
  };
  spec.make_client = [](Env& env, const Setup& setup) {
    return make_client(env, setup.servers, options_in(setup), setup.mutant);
  };
  spec.checks = checks();
  spec.guarantees = {
      {Guarantee::kCoherence, {"Freshness", "Consistency", "BoundedStaleness", "Coherent"}, ""},
      {Guarantee::kIsolation, {}, "each operation is about one key; there are no transactions"},
      {Guarantee::kDurability, {"Durability"}, ""}};
  spec.mutants = mutant_specs(mutants());
  spec.probes = probes();
  spec.make_coverage = [](const Setup&, std::function<void(std::string_view)> reached) {
    return std::make_unique<Coverage>(std::move(reached));
  };
  spec.weaknesses = {
      {std::string(kSupersededValue), "evidence of a replaced value verifies until its TTL ends"},
      {"EVD-A1", "a clock outside its interval makes old evidence look fresh",
       Assumption::kClocksAgree},
      {"EVD-A2", "a signature outlives a disk that loses what it had synced",
       Assumption::kDisksKeep}};
  const ProtocolSpec group = raft::spec();
  spec.leads = group.leads;
  spec.caption = [of_group = group.caption](const TraceEvent& event) {
    std::string own = caption(event);
    return own.empty() ? of_group(event) : own;
  };
  spec.content = content;
  return spec;
}

}  // namespace seedbed::evidence
