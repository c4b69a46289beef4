#include "sim/driver/load/example_requests.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/core/join.h"
#include "sim/driver/load/named_programs.h"
#include "sim/explore/reproducer/replay/manifest.h"
#include "sim/os/process/forked.h"
#include "sim/os/process/variables.h"
#include "sim/programs/plan/options.pb.h"
#include "sim/programs/plan/program_plan.h"
#include "sim/programs/requests/example_scenario.h"
#include "sim/programs/requests/files/headers.h"
#include "sim/programs/requests/files/request_files.h"

namespace seedbed {
namespace {

constexpr uint32_t kMaxExampleMs = 3'600'000;

[[noreturn]] void refuse_examples(const Draft& draft, std::string_view what) {
  throw ConfigError(fmt::format("{}: {}", draft.place_of("options.examples"), what));
}

void require_example_role(const Draft& draft, const std::string& name) {
  const auto& roles = draft.scenario.data.role();
  const auto role = std::ranges::find(roles, name, &run::Role::name);
  if (role == roles.end() || role->client())
    refuse_examples(draft, fmt::format("options.examples: '{}' is no role of servers", name));
}

void require_example_range(const Draft& draft, std::string_view field, uint32_t value,
                           uint32_t max) {
  if (value > max)
    refuse_examples(draft, fmt::format("{} is {}, and may be at most {}", field, value, max));
}

template <class Requests>
void require_sendable(const Draft& draft, const Requests& requests) {
  constexpr uint32_t kLastPort = 65535;
  for (const examples::Request& request : requests) {
    require_example_role(draft, request.role());
    if (request.port() == 0 || request.port() > kLastPort)
      refuse_examples(draft, "the port of a request lies between 1 and 65535");
    if (!examples::files::is_token(request.method()) || request.target().empty())
      refuse_examples(draft, "a request needs a method and a target, such as GET and /items");
  }
}

void require_valid_trial(const Draft& draft, const examples::Trial& trial) {
  using examples::Trial;
  for (const auto* const requests : {&trial.before(), &trial.tested(), &trial.read()})
    require_sendable(draft, *requests);
  for (const std::string& role : trial.restarted()) require_example_role(draft, role);
  const Trial::Way way = trial.way();
  if (!Trial::Way_IsValid(way)) refuse_examples(draft, "trial.way is unknown");
  if (trial.tested().empty() && (way != Trial::IN_ORDER || !trial.allowed().empty()))
    refuse_examples(draft, "trial.tested has too few requests for " + Trial::Way_Name(way));
  constexpr uint32_t kMaxDays = 2;
  constexpr uint32_t kMaxCopies = 1000;
  require_example_range(draft, "trial.days", trial.days(), kMaxDays);
  if (way == Trial::CROWD) require_example_range(draft, "trial.point", trial.point(), kMaxCopies);
  require_example_range(draft, "trial.hold_ms", trial.hold_ms(), kMaxExampleMs);
  require_example_range(draft, "trial.wait_ms", trial.wait_ms(), kMaxExampleMs);
  require_example_range(draft, "trial.delay_ms", trial.delay_ms(), kMaxExampleMs);
  require_example_range(draft, "trial.slow_reply_ms", trial.slow_reply_ms(), kMaxExampleMs);
  for (const examples::Allowed& allowed : trial.allowed()) {
    for (const uint32_t position : allowed.order()) {
      if (position >= static_cast<uint32_t>(trial.tested_size()))
        refuse_examples(draft, "trial.allowed.order names a request that trial.tested lacks");
    }
  }
}

// A scenario that was copied from a reproducer has Seedbed's own role already.
void require_free_role_name(const Draft& draft) {
  for (const run::Role& role : draft.scenario.data.role()) {
    if (role.name() != examples::kExamplesRole || role.command().ends_with("/seedbed_sender.py"))
      continue;
    refuse_examples(draft, fmt::format("the client that sends the example requests is called `{}`: "
                                       "give your service or client another name",
                                       role.name()));
  }
}

bool has_own_faults(const Draft& draft, const Adjustments& adjustments) {
  const run::Scenario& data = draft.scenario.data;
  return data.swarm() || data.swarm_all() || data.faults().defaults() ||
         !configured_faults(data).empty() || adjustments.change_fault_schedule;
}

examples::RequestSources sources_of(Draft& draft) {
  Variables made_up_secrets;
  const auto& assignments =
      programs::options_of_servers(draft.scenario)->supervision().made_up_secret();
  apply_changes({assignments.begin(), assignments.end()}, made_up_secrets);
  return {.folder = draft.folder,
          .ports = draft.compose.ports,
          .made_up_secrets = std::move(made_up_secrets),
          .place = draft.place_of("options.examples")};
}

}  // namespace

void record_requests(const Draft& draft, const LoadRequest& request) {
  constexpr auto kTimeForRecording = std::chrono::minutes(20);
  if (draft.scenario.protocol->name != "servers") return;
  Draft changed = draft;
  changed.scenario = deep_copy(draft.scenario);
  apply_settings(changed, request.settings);
  const examples::Examples* const found = examples::examples_of(changed.scenario);
  if (found == nullptr) return;
  const std::string key = join_with(found->file(), "\n");
  const examples::RequestSources sources = sources_of(changed);
  if (draft.recordings->contains(key) || !examples::needs_recording(changed.scenario, sources))
    return;
  const Scenario completed = complete_draft(draft, request).scenario;
  if (missing_for_servers(completed)) return;  // a later stage reports that
  const auto record = [&] {
    return examples::record_request_files(changed.scenario, sources, completed).SerializeAsString();
  };
  const std::optional<std::string> result = result_in_fork(record, kTimeForRecording);
  if (!result) refuse_examples(draft, "the files of requests were still running after 20 minutes");
  if (!result->empty()) (*draft.recordings)[key] = *result;
}

bool add_example_requests(Draft& draft, const Adjustments& adjustments) {
  if (examples::examples_of(draft.scenario) == nullptr) return false;
  require_free_role_name(draft);
  const servers::wire::Options& options = *programs::options_of_servers(draft.scenario);
  examples::TrialResult recorded;
  const auto known = draft.recordings->find(join_with(options.examples().file(), "\n"));
  const bool is_recorded = known != draft.recordings->end();
  if (is_recorded) CHECK(recorded.ParseFromString(known->second));
  if (!recorded.refusal().empty()) throw ConfigError(recorded.refusal());
  const bool has_all = examples::read_request_files(draft.scenario, sources_of(draft),
                                                    is_recorded ? &recorded.recording() : nullptr);
  draft.may_lack_requests = !has_all || (is_recorded && !recorded.has_recorded_all());
  const run::Scenario& data = draft.scenario.data;
  const bool has_clients = options.has_kit() || !data.test_template().empty() ||
                           !data.workload().kind().empty() ||
                           std::ranges::any_of(data.role(), &run::Role::client);
  return examples::sends_examples(draft.scenario) ||
         (!has_clients && !has_own_faults(draft, adjustments));
}

void require_valid_examples(const Draft& draft) {
  constexpr uint32_t kMaxRepeats = 10'000;
  const examples::Examples* const found = examples::examples_of(draft.scenario);
  if (found == nullptr) return;
  const auto& options = dynamic_cast<const servers::wire::Options&>(*draft.scenario.options);
  if (!found->file().empty())
    refuse_examples(draft, "name the files of requests with --set options.examples.file=FILE");
  if (found->from_tests() && options.test_role().empty())
    refuse_examples(draft,
                    "the requests are to come from the tests: name their command in `tests`");
  if (found->request().empty() && !found->from_tests() && !found->has_trial() &&
      !draft.may_lack_requests) {
    refuse_examples(draft,
                    found->left_out().empty()
                        ? "there is no example request: name a file of requests"
                        : "no example request is left: " + join_with(found->left_out(), "; "));
  }
  require_sendable(draft, found->request());
  for (const std::string& role : found->outside_role()) require_example_role(draft, role);
  for (const examples::Database& database : found->database())
    require_example_role(draft, database.role());
  require_example_range(draft, "wait_ms", found->wait_ms(), kMaxExampleMs);
  require_example_range(draft, "max_repeats", found->max_repeats(), kMaxRepeats);
  if (found->has_trial()) require_valid_trial(draft, found->trial());
}

uint64_t digest_of_request_files(const Draft& draft) {
  const examples::Examples* const found = examples::examples_of(draft.scenario);
  if (found == nullptr) return 0;
  uint64_t digest = 0;
  for (const std::string& name : found->file())
    digest = hash_bytes(digest_of_file(draft.folder / name), digest);
  return digest;
}

std::vector<std::string> left_out_requests(const Scenario& scenario) {
  const examples::Examples* const found = examples::examples_of(scenario);
  if (found == nullptr) return {};
  return {found->left_out().begin(), found->left_out().end()};
}

}  // namespace seedbed
