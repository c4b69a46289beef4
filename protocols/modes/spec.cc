#include "protocols/modes/spec.h"

#include <fmt/format.h>

#include <chrono>
#include <utility>

#include "protocols/modes/checks/checks.h"
#include "protocols/modes/client.h"
#include "protocols/modes/server.h"
#include "protocols/modes/spans.h"
#include "protocols/modes/words.h"
#include "protocols/parts/replicated/invariants_redirects.h"
#include "protocols/parts/replicated/spec_state_machine.h"
#include "protocols/raft/spec.h"
#include "protocols/raft/spec_group.h"
#include "sim/check/payload.h"
#include "sim/check/workloads/serializability.h"
#include "sim/run/defaults.h"
#include "sim/run/options.h"
#include "sim/run/progress/timing.h"
#include "sim/run/scenario.pb.h"
#include "sim/run/standard_checks.h"

namespace seedbed::modes {
namespace {

constexpr Site kFinalThink("modes.final_think", ChoiceClass::kAmbient);

std::vector<OptionSpec> option_specs() {
  return {
      {"probe_ms", "time between two probes, in milliseconds", 10, 10'000, 100},
      {"contact_timeout_ms", "time without a quorum before FLOOR, in milliseconds", 30, 60'000,
       400},
      {"max_staleness_ms", "greatest staleness in DEGRADED, in milliseconds", 30, 60'000, 500},
      {"dwell_ms", "time of good observations before a better mode, in milliseconds", 0, 60'000,
       200},
      {"replica_timeout_ms", "wait of a write in TARGET for all disks, in milliseconds", 1, 60'000,
       50},
      {"service_us", "a server's work for each request, in microseconds", 0, 100'000, 0},
      {"max_queue_ms", "longest queue of work in TARGET, in milliseconds", 1, 60'000, 50},
      {"client_timeout_ms", "timeout of a client's call, in milliseconds", 10, 60'000, 300},
      {"retry_percent", "retries that a hundred successes earn a client", 0, 100, 10},
      {"unlimited_retries", "clients have no retry budget"},
      {"snapshot_entries", "log entries between two snapshots", 1, 1'000'000, 100},
      {"report_decisions", "report the inputs of each decision about a mode or a retry"},
  };
}

const wire::Options& options_in(const Setup& setup) { return setup.options_as<wire::Options>(); }

std::optional<Objection> objection_to(const Setup& setup) {
  const wire::Options& options = options_in(setup);
  const auto too_short = [&](const std::string& field, int32_t ms) {
    return Objection{field, fmt::format("{} = {} is less than three times options.probe_ms = {}, "
                                        "so one lost probe would change the mode",
                                        field, ms, options.probe_ms())};
  };
  if (options.contact_timeout_ms() < 3 * options.probe_ms()) {
    return too_short("options.contact_timeout_ms", options.contact_timeout_ms());
  }
  if (options.max_staleness_ms() < 3 * options.probe_ms()) {
    return too_short("options.max_staleness_ms", options.max_staleness_ms());
  }
  return std::nullopt;
}

// The workload "registers", with two of three transactions cut to one step: a read or a write. So
// are all final operations, because a server that is lost for good rules out TARGET. Clients also
// think before those, so that the load after the faults is the same as before.
class MixedWorkload final : public Workload {
 public:
  MixedWorkload(Env& env, const run::Workload& workload, uint64_t operations)
      : env_(env),
        registers_(make_workload("registers", env.scheduler().choices(),
                                 fmt::format("c{}", number(env.self())),
                                 static_cast<uint64_t>(VALUE_OR_DEFAULT(workload, keys)),
                                 {.odd_data = static_cast<uint64_t>(workload.odd_data_percent())})),
        think_ms_(workload.think_ms()),
        operations_(operations) {}

  Operation next(uint64_t number) override {
    if (number > operations_ && think_ms_.max() > 0) {
      const auto spread = static_cast<uint64_t>(think_ms_.max() - think_ms_.min()) + 1;
      const auto drawn = static_cast<int64_t>(env_.random(kFinalThink, spread));
      env_.sleep(std::chrono::milliseconds(think_ms_.min() + drawn));
    }
    Operation operation = registers_->next(number);
    if (number % 3 != 0 || number > operations_) operation.steps.resize(1);
    return operation;
  }

 private:
  Env& env_;
  std::unique_ptr<Workload> registers_;
  const run::Range& think_ms_;
  uint64_t operations_;
};

std::shared_ptr<Ledger> ledger_of(const Setup& setup) {
  return setup.views->get<Ledger>(setup.servers, options_in(setup), excess_delay(setup));
}

CheckSpec check_spec(const std::string& name, std::string promise, MakeCheck* make) {
  return {name, std::move(promise), Evidence::kWorld,
          [name, make](const Setup& setup) { return make(name, ledger_of(setup)); }};
}

// The first check that fails names the verdict, so causes come before their consequences.
std::vector<CheckSpec> checks() {
  std::vector<CheckSpec> own{
      check_spec("Transitions", "a server starts in FLOOR, and rises one mode at a time",
                 make_transitions),
      check_spec("Hysteresis", "a server stays in RECOVERY and DEGRADED for the dwell time",
                 make_hysteresis),
      check_spec("Reconciled", "a server leaves RECOVERY only after it has caught up",
                 make_reconciled),
      check_spec("ModeJustified", "above FLOOR a quorum is in contact, and in TARGET every server",
                 make_mode_justified),
      check_spec("Admission", "a server executes exactly the kinds of request that its mode allows",
                 make_admission),
      check_spec("StatedConsistency", "a reply states its mode's consistency, and has it",
                 make_stated_consistency),
      check_spec("StatedDurability", "a reply states its mode's number of copies, and they exist",
                 make_stated_durability),
      standard_check("Linearizable",
                     [](const Setup&, const auto& make) { return of_strong_replies(make()); }),
      {"StrictSerializable", "operations whose replies state STRONG are strictly serializable",
       Evidence::kClients,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         if (setup.workload != "mixed") return nullptr;
         return of_strong_replies(std::make_unique<SerializabilityChecker>("StrictSerializable"));
       }},
      check_spec("ModeFollows", "a server is in exactly the mode that its observations call for",
                 make_mode_follows),
      check_spec("RetriesBudgeted", "a client retries after a timeout exactly if it has a token",
                 make_retries_budgeted),
      {"Redirects", replicated::kRedirectsPromise, Evidence::kWorld,
       [](const Setup&) {
         return std::make_unique<replicated::Redirects<wire::Execute::Response>>();
       }},
      check_spec("RetryStormEnds", "an overload by retries ends soon after its cause",
                 make_retry_storm_ends),
      check_spec("Recovers", "after the faults, servers return to the best possible mode",
                 make_recovers),
      standard_check("Progress", [](const Setup& setup, const auto& make) {
        return excuse_retry_storm(make(), ledger_of(setup));
      })};
  add_assumption(own, Assumption::kClocksAgree,
                 {"Hysteresis", "ModeJustified", "StatedConsistency", "Recovers", "Progress"});
  add_assumption(own, Assumption::kServersUp, {"Recovers", "Progress"});
  std::vector<CheckSpec> all = join_checks({replicated::state_machine_checks(), own});
  add_assumption(all, Assumption::kDisksKeep);
  return all;
}

// A server reaches TARGET only while its probes and its writes to all disks return in time.
std::optional<Objection> unmet_timing(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  return first_unfit_timeout(
      setup, {{.option = "client_timeout_ms",
               .value_ms = options.client_timeout_ms(),
               .round_trips = 4,
               .syncs = 3,
               .expiries = 1},
              {.option = "contact_timeout_ms",
               .value_ms = options.contact_timeout_ms(),
               .round_trips = 4,
               .syncs = 2},
              {.option = "max_staleness_ms",
               .value_ms = options.max_staleness_ms(),
               .round_trips = 4,
               .syncs = 2},
              {.option = "dwell_ms", .value_ms = options.dwell_ms(), .expiries = 4}});
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "modes",
                    .summary = "a service that degrades by modes, with stated guarantees"};
  spec.ends_by_progress = true;
  spec.unmet_timing = unmet_timing;
  declare_options<wire::Options, option_specs>(spec);
  spec.objects_to = objection_to;
  spec.workloads = {"mixed", "register", "lookup", "append"};
  spec.own_workloads = {{.name = "mixed",
                         .meaning = "reads, writes, transactions and queries over registers",
                         .make = [](Env& env, const Setup& setup, uint64_t operations) {
                           return std::make_unique<MixedWorkload>(env, setup.scenario->workload(),
                                                                  operations);
                         }}};
  spec.survives = [](const Setup& setup) {
    const auto minority = static_cast<uint32_t>(setup.servers.size() - 1) / 2;
    return Tolerance{.servers_down = static_cast<uint32_t>(setup.servers.size()),
                     .servers_lost = minority,
                     .survives_power_loss = true,
                     .clock_drift_ppm = 100'000,
                     .clock_error = 24h};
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
  spec.guarantees = {{Guarantee::kCoherence, {"StatedConsistency", "Coherent"}, ""},
                     {Guarantee::kIsolation, {"Linearizable", "StrictSerializable"}, ""},
                     {Guarantee::kDurability, {"StatedDurability"}, ""}};
  spec.mutants = mutant_specs(mutants());
  spec.probes = {
      {"modes.refused", "a server refused a request that its mode does not admit"},
      {"modes.degraded_during_write", "a write in TARGET did not reach every disk in time"},
      {"modes.retry_suppressed", "a client did not retry, because its budget was empty"}};
  spec.weaknesses = {
      {std::string(kRetryStorm), "without a retry budget, an overload can outlive its cause"}};
  spec.make_spans = make_spans;
  const ProtocolSpec group = raft::spec();
  spec.leads = group.leads;
  spec.caption = [of_group = group.caption](const TraceEvent& event) {
    const auto* changed = payload_if<wire::ModeChanged>(event);
    return changed != nullptr ? wire::Mode_Name(changed->to()) : of_group(event);
  };
  spec.content = content;
  return spec;
}

}  // namespace seedbed::modes
