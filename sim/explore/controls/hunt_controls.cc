#include "sim/explore/controls/hunt_controls.h"

#include <fmt/format.h>
#include <sys/fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <system_error>
#include <utility>

#include "sim/core/check.h"
#include "sim/explore/campaign/ledger.h"
#include "sim/explore/campaign/worker.h"
#include "sim/explore/controls/calm_run.h"
#include "sim/explore/controls/control_runs.h"
#include "sim/explore/explorers/explorer.h"
#include "sim/os/process/process_tree.h"
#include "sim/os/process/usage_clock.h"
#include "sim/run/gaps/gaps.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed {
namespace {

using explore::ControlRecord;

constexpr std::array kWorkOfControl{"the calm run", "the control that puts all disks back",
                                    "the control that cuts the clients off",
                                    "the control that falsifies results"};

// The worker's side. A request is a scenario's position and a control. The worker sends an empty
// message before each run, and then the record.
void serve_controls(const CampaignOptions& options, const MessageSocket& parent) {
  discard_output();  // as in the workers of a campaign
  const auto before_run = [&] { parent.send(""); };
  Runner runner;
  std::optional<ControlRuns> runs;  // with the snapshot of one scenario
  const Scenario* scenario_of_runs = nullptr;
  while (const std::optional<std::string> request = parent.receive()) {
    const Scenario& scenario = options.scenarios.at(std::stoul(request->substr(1)));
    const auto control = static_cast<ControlRecord::Control>(request->front());
    if (std::exchange(scenario_of_runs, &scenario) != &scenario)
      runs.emplace(runner, scenario, before_run);
    const std::chrono::nanoseconds before = own_tree_processor_time();
    ControlRecord record = control == ControlRecord::CALM
                               ? run_calmly(runner, scenario,
                                            {.seed = options.first_seed,
                                             .revision = options.revision,
                                             .before_run = before_run,
                                             .surveys = options.explorer == Strategy::kAuto,
                                             .controls = &*runs})
                           : control == ControlRecord::ROLLBACK ? runs->rollback()
                           : control == ControlRecord::OUTAGE   ? runs->outage()
                                                                : runs->forgery();
    reap_orphans();
    const std::chrono::nanoseconds spent = std::max(own_tree_processor_time(), before) - before;
    record.set_core_ns(static_cast<uint64_t>(spent.count()));
    parent.send("=" + record.SerializeAsString());
  }
}

ControlRecord lost_record(ControlRecord::Control control, std::string cause) {
  ControlRecord record;
  record.set_control(control);
  record.set_is_transient(true);
  record.set_cause(std::move(cause));
  return record;
}

// A loss of liveness may itself come from a mistake in the test, which a control then explains.
bool may_pass(const CampaignResult& result, size_t scenario, bool ends_at_first_bug) {
  const EndingCounts& endings = result.scenarios[scenario].endings;
  if (endings[Verdict::kPass] + endings[Verdict::kExpectedWeakness] +
          endings[Verdict::kAssumptionBroken] + endings[Ending::kExplored] ==
      0)
    return false;
  return std::ranges::none_of(result.findings, [&](const CampaignFinding& finding) {
    return finding.scenario == scenario && tells_of_a_bug(finding) &&
           (ends_at_first_bug || finding.calm || finding.verdict != to_string(Verdict::kLiveness));
  });
}

// True if the rollback has shown that the checks object to wrong results, or that they do not.
bool has_tried_checker(const ControlRecords& records) {
  return std::ranges::any_of(records, [](const ControlRecord& record) {
    return record.control() == ControlRecord::ROLLBACK &&
           (record.outcome() == ControlRecord::NOTICED ||
            record.outcome() == ControlRecord::UNNOTICED);
  });
}

}  // namespace

ControlRecords control_records_in(const Kept& kept) {
  std::map<ControlRecord::Control, ControlRecord> by_control;
  for (const std::string& bytes : kept.controls) {
    ControlRecord record;
    if (!record.ParseFromString(bytes) || !ControlRecord::Control_IsValid(record.control()) ||
        !ControlRecord::Outcome_IsValid(record.outcome()) ||
        record.failure().verdict() >= kVerdicts || record.control() == ControlRecord::EXAMPLES)
      continue;
    if (by_control[record.control()].outcome() != ControlRecord::FAILED)
      by_control[record.control()] = std::move(record);
  }
  ControlRecords records;
  for (auto& entry : by_control) records.push_back(std::move(entry.second));
  return records;
}

void remove_gaps_of(const Scenario& scenario, CampaignResult& result) {
  std::erase_if(result.gaps, [&](const Gap& gap) { return gap.scenario == scenario.name; });
  result.missing = sentences_of(result.gaps);
}

void add_gaps_of_controls(const ControlRecords& records, const Scenario& scenario,
                          CampaignResult& result) {
  for (const ControlRecord& record : records) {
    if (record.outcome() != ControlRecord::UNNOTICED) continue;
    const Gap::Kind kind = record.control() == ControlRecord::ROLLBACK
                               ? Gap::Kind::kUnnoticedRollback
                               : Gap::Kind::kUnnoticedOutage;
    result.add_gap(with_way_to_declare({.kind = kind,
                                        .scenario = scenario.name,
                                        .cause = record.cause(),
                                        .output = record.output(),
                                        .remedy = record.remedy()}));
  }
}

HuntControls::HuntControls(CampaignOptions options, std::function<void(std::string_view)> show)
    : options_(std::move(options)), show_(std::move(show)), records_(options_.scenarios.size()) {}

// The processor time of a worker that ends by itself counts for this process.
HuntControls::~HuntControls() {
  if (worker_ != nullptr) worker_->finish();
}

bool HuntControls::gets_seeds(size_t scenario) const {
  const ControlRecords& records = records_.at(scenario);
  return !left_out_.contains(scenario) &&
         (records.empty() || records.front().outcome() != ControlRecord::FAILED);
}

void HuntControls::run_calm_runs() {
  for (size_t i = 0; i < options_.scenarios.size(); ++i) {
    if (gets_seeds(i) && needs_calm_run(options_.scenarios[i])) obtain(i, ControlRecord::CALM);
  }
}

CampaignResult HuntControls::run_seeds(const RunSource& source) const {
  CampaignOptions options = options_;
  size_t failed = 0;
  uint64_t added_runs = 0;
  uint64_t seeds_left_out = 0;
  for (size_t i = 0; i < records_.size(); ++i) {
    if (!records_[i].empty() && !records_[i].front().moment().empty()) {  // for the explorers
      options.kept.resize(records_.size());
      options.kept[i].controls = {records_[i].front().SerializeAsString()};
    }
    if (gets_seeds(i)) continue;
    options.kept.resize(records_.size());
    Kept& kept = options.kept[i];
    if (left_out_.contains(i)) {
      kept = {};
    } else {
      ++failed;
      added_runs += kept.seeds.contains(options.first_seed) ? 0 : 1;
      add_calm_failure(records_[i].front(), i, kept);
    }
    // No worker runs a seed that is known.
    const uint64_t last_seed = options.first_seed + (options.seeds - 1);
    seeds_left_out += options.seeds - kept.seeds.count(options.first_seed, last_seed);
    kept.seeds.add(options.first_seed, last_seed);
  }
  const bool has_no_seeds = failed + left_out_.size() == records_.size();
  const bool is_over = has_no_seeds || (failed > 0 && options.fail_fast);
  CampaignResult result = is_over ? CampaignLedger(options).close(has_no_seeds) : source(options);
  for (const size_t i : left_out_) remove_gaps_of(options.scenarios[i], result);
  result.runs_before -= added_runs;
  result.planned -= std::min(seeds_left_out, result.planned);
  if (result.store_failure.empty()) result.store_failure = store_failure_;
  return result;
}

void HuntControls::run_controls(CampaignResult& result) {
  // Of the shards of a hunt, the one that runs its first seed twice also runs the controls.
  if (!result.came_to_its_end || !options_.first_twice) return;
  for (size_t i = 0; i < options_.scenarios.size(); ++i) {
    const Scenario& scenario = options_.scenarios[i];
    const auto spoils_test = [&](const Gap& gap) {
      return gap.scenario == scenario.name && can_be_declared(gap.kind);
    };
    if (left_out_.contains(i) || !needs_controls(scenario) ||
        !may_pass(result, i, options_.until_bug) || std::ranges::any_of(result.gaps, spoils_test))
      continue;
    // The outage comes first, because the rollback may go on to other seeds.
    if (nodes_in_roles(scenario.data, /*clients=*/true) > 0) obtain(i, ControlRecord::OUTAGE);
    obtain(i, ControlRecord::ROLLBACK);
    if (!scenario.data.checker().empty() && !has_tried_checker(records_[i]))
      obtain(i, ControlRecord::FORGERY);
    std::ranges::sort(records_[i], {}, &ControlRecord::control);
    if (options_.judge_coverage) add_gaps_of_controls(records_[i], scenario, result);
  }
  result.interrupted |= is_interrupted();
  if (result.store_failure.empty()) result.store_failure = store_failure_;
}

void HuntControls::obtain(size_t scenario, ControlRecord::Control control) {
  if (std::optional<ControlRecord> kept = kept_record(scenario, control)) {
    records_[scenario].push_back(std::move(*kept));
    return;
  }
  if (is_interrupted()) return;
  const ControlRecord record = ask_worker(scenario, control);
  if (is_interrupted()) return;  // Ctrl-C may have struck the programs too
  records_[scenario].push_back(record);
  if (options_.store == nullptr || record.is_transient()) return;
  try {
    options_.store->add_control(scenario, record.SerializeAsString());
  } catch (const StoreError& error) {
    store_failure_ = error.what();
  }
}

std::optional<ControlRecord> HuntControls::kept_record(size_t scenario,
                                                       ControlRecord::Control control) const {
  if (options_.kept.empty()) return std::nullopt;
  for (const std::string& bytes : options_.kept[scenario].controls) {
    for (const ControlRecord& record : control_records_in({.controls = {bytes}})) {
      const bool has_seed = control != ControlRecord::CALM || record.seed() == options_.first_seed;
      if (record.control() == control && has_seed) return record;
    }
  }
  return std::nullopt;
}

ControlRecord HuntControls::ask_worker(size_t scenario, ControlRecord::Control control) {
  if (worker_ == nullptr) {
    if (options_.store != nullptr) options_.store->close();
    try {
      worker_ = std::make_unique<WorkerProcess>(
          [this](const MessageSocket& parent) { serve_controls(options_, parent); });
    } catch (const std::system_error& error) {
      return lost_record(control, error.what());
    }
  }
  worker_->socket().send(static_cast<char>(control) + std::to_string(scenario));
  UsageClock clock;
  const auto must_stop = [&] {
    show_(fmt::format("{}: {}", options_.scenarios[scenario].name, kWorkOfControl.at(control)));
    if (clock.is_due()) clock.add(usage_of_trees({worker_->pid()}));
    // A worker that is stopped, or gets no processor, uses no time.
    return is_interrupted() ||
           std::max(clock.used(), clock.real() / kRealTimeFactor) >= options_.run_timeout;
  };
  std::string cause = "a run was still going at the limit of --run-timeout";
  constexpr auto kSamplePeriod = std::chrono::milliseconds(200);
  for (clock = UsageClock(kSamplePeriod); wait_for_any({worker_.get()}, must_stop);
       clock = UsageClock(kSamplePeriod)) {
    const std::optional<std::string> message = worker_->socket().receive();
    if (!message) {
      cause = "its worker died";
      break;
    }
    if (message->empty()) continue;
    ControlRecord record;
    CHECK(record.ParseFromString(message->substr(1)));
    return record;
  }
  worker_.reset();
  return lost_record(control, std::move(cause));
}

}  // namespace seedbed
