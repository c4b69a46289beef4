#include "protocols/sessions/spec.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocols/parts/backing/spec_backing.h"
#include "protocols/sessions/checks/invariants.h"
#include "protocols/sessions/client.h"
#include "protocols/sessions/server.h"
#include "protocols/sessions/spec_workload.h"
#include "protocols/sessions/words.h"
#include "sim/run/defaults.h"
#include "sim/run/options.h"
#include "sim/run/progress/timing.h"
#include "sim/run/standard_checks.h"

namespace seedbed::sessions {
namespace {

constexpr int64_t kTwentyDaysMs = 20 * int64_t{86'400'000};

std::vector<OptionSpec> option_specs() {
  return {{"form", "whether a session is in the store or in its token"},
          {"idle_ms", "a session expires after this long without a request", 1, kTwentyDaysMs,
           30 * 60'000},
          {"lifetime_ms", "a session expires this long after its login", 1, kTwentyDaysMs,
           12 * 3'600'000},
          {"max_skew_ms", "allowance for the difference between wall clocks", 0, 3'600'000, 200},
          {"revocation_ms", "client-side: until a logout or a role is in force", 0, kTwentyDaysMs,
           1000},
          {"rotation_ms", "client-side: how long a key seals tokens", 50, kTwentyDaysMs, 3'600'000},
          {"max_data_bytes", "of the data in a session", 1, 1 << 20, 3000},
          {"timeout_ms", "how long a client waits for one attempt", 100, 60'000, 500},
          {"max_requests", "requests that a server works on at once; it refuses more", 1, 4096, 64},
          {"max_sessions", "server-side: live sessions of one user; further logins fail", 1, 65'536,
           1024}};
}

const wire::Options& options_of(const Setup& setup) { return setup.options_as<wire::Options>(); }

Limits limits_of(const Setup& setup) {
  const wire::Options& options = options_of(setup);
  const bool is_client_side = options.form() == wire::CLIENT_SIDE;
  return {.idle = 1ms * options.idle_ms(),
          .lifetime = 1ms * options.lifetime_ms(),
          .skew = 1ms * options.max_skew_ms(),
          .revocation = 1ms * (is_client_side ? options.revocation_ms() : 0),
          .rotation = 1ms * options.rotation_ms()};
}

// Half of the allowance is for the scenario's offsets and drift, and half for faults.
std::optional<Objection> objects_to(const Setup& setup) {
  if (auto objection = backing::objection_to_store(setup, "sessions")) return objection;
  const run::Scenario& data = *setup.scenario;
  const int64_t run_ms = int64_t{VALUE_OR_DEFAULT(data.faults(), end_ms)} +
                         std::max<int64_t>(setup.liveness_bound / 1ms, data.limits().finish_ms());
  const int64_t spread_ms = data.clocks().max_offset_ms() +
                            (2 * run_ms * data.clocks().max_drift_ppm() + 999'999) / 1'000'000;
  if (2 * spread_ms <= options_of(setup).max_skew_ms()) return std::nullopt;
  return Objection{"options.max_skew_ms",
                   fmt::format("clocks.max_offset_ms and max_drift_ppm let clocks differ by {} ms, "
                               "which needs options.max_skew_ms of at least {}",
                               spread_ms, 2 * spread_ms)};
}

Tolerance survives(const Setup& setup) {
  Tolerance tolerance = backing::tolerance_of_stateless(setup);
  // The bound is on each fault, and faults add up in both directions.
  tolerance.clock_error = limits_of(setup).skew / 16;
  return tolerance;
}

CheckSpec check(const char* name, const char* promise, Evidence evidence,
                std::unique_ptr<Checker> (*make)(const Context&)) {
  return {name, promise, evidence, [make](const Setup& setup) {
            const wire::Form form = options_of(setup).form();
            return make({.store = setup.views->get<backing::StoreHistory>(),
                         .ledger = setup.views->get<Ledger>(form),
                         .form = form,
                         .limits = limits_of(setup),
                         .max_sessions = static_cast<size_t>(options_of(setup).max_sessions())});
          }};
}

std::vector<CheckSpec> checks() {
  std::vector<CheckSpec> all{
      check("NoForgery", "only a token that a server has issued is accepted, and only for its user",
            Evidence::kWorld, make_no_forgery),
      check("FreshSecrets", "no id, nonce or key is issued twice, and keys are rotated",
            Evidence::kWorld, make_fresh_secrets),
      check("LogoutHolds",
            "no request is accepted after a logout; client-side, after revocation_ms",
            Evidence::kWorld, make_logout_holds),
      check("RoleIsCurrent",
            "a request has the user's latest role; client-side, after revocation_ms",
            Evidence::kWorld, make_role_is_current),
      check("Expiry", "no request is accepted after idle_ms or lifetime_ms, plus twice the skew",
            Evidence::kWorld, make_expiry),
      check("NoFalseDenial", "a session that is neither logged out nor expired is not denied",
            Evidence::kWorld, make_no_false_denial),
      check("SessionData", "a get returns what the client last put in that session",
            Evidence::kClients, make_session_data),
      check("StoredRecords", "the store has no usable session id, and drops what has expired",
            Evidence::kWorld, make_stored_records),
      standard_check("Progress")};
  add_assumption(
      all, Assumption::kClocksAgree,
      {"FreshSecrets", "LogoutHolds", "RoleIsCurrent", "Expiry", "NoFalseDenial", "StoredRecords"});
  add_assumption(all, Assumption::kServersUp, {"Progress"});
  add_assumption(all, Assumption::kDisksKeep, {"Progress"});
  return all;
}

std::vector<WeaknessSpec> weaknesses() {
  return {{std::string(kSessionLost),
           "a store that loses a write loses a session, its data or a key",
           {}},
          {std::string(kSessionResurrected),
           "a store that loses a write brings back a logged-out session, or an earlier role",
           {}},
          {std::string(kClocksDisagree),
           "clocks that differ by more than max_skew_ms end sessions early or late",
           Assumption::kClocksAgree},
          {std::string(kDataRolledBack),
           "a client that presents an earlier client-side token gets its earlier data back",
           {}}};
}

// A request reads the store and writes to it.
std::optional<Objection> unmet_timing(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  return first_unfit_timeout(setup, {{.option = "timeout_ms",
                                      .value_ms = options.timeout_ms(),
                                      .round_trips = 10,
                                      .syncs = 4,
                                      .expiries = 1}});
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "sessions", .summary = "logins, in sealed tokens or in any store"};
  spec.ends_by_progress = true;
  spec.unmet_timing = unmet_timing;
  spec.clock_bound_needs_deadlines = true;
  declare_options<wire::Options, option_specs>(spec);
  spec.objects_to = objects_to;
  spec.workloads = {"sessions", "revocations"};
  spec.own_workloads = workload_specs();
  spec.survives = survives;
  spec.make_process = [](Env& env, const Setup& setup) {
    const Rules rules(limits_of(setup),
                      find_planted(mutants(), setup.mutant).value_or(Mutant::kNone));
    return options_of(setup).form() == wire::CLIENT_SIDE ? make_client_side(env, setup, rules)
                                                         : make_server_side(env, setup, rules);
  };
  spec.make_client = [](Env& env, const Setup& setup) {
    const wire::Options& options = options_of(setup);
    return make_client(env, {.servers = setup.servers,
                             .timeout = 1ms * options.timeout_ms(),
                             .max_data_bytes = static_cast<size_t>(options.max_data_bytes())});
  };
  spec.checks = checks();
  spec.guarantees = {{Guarantee::kCoherence, {"LogoutHolds", "RoleIsCurrent"}, ""},
                     {Guarantee::kIsolation, {"NoForgery", "SessionData"}, ""},
                     {Guarantee::kDurability, {"NoFalseDenial"}, ""}};
  spec.weaknesses = weaknesses();
  spec.mutants = mutant_specs(mutants());
  spec.probes = {{"sessions.write_conflict", "a record changed while a request worked on it"},
                 {"sessions.token_checked", "a server checked a token against the store"},
                 {"sessions.token_trusted", "a token was trusted after an earlier check"},
                 {"sessions.key_fetched", "a server read the keys for a token of an unknown key"},
                 {"sessions.altered_logout", "a server answered a logout with an altered token"},
                 {"sessions.key_rotated", "a server proposed a new key"}};
  spec.content = content;
  return spec;
}

}  // namespace seedbed::sessions
