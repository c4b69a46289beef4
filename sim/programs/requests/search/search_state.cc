#include "sim/programs/requests/search/search_state.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/programs/requests/example_scenario.h"
#include "sim/programs/requests/records.h"
#include "sim/programs/requests/trial_words.h"
#include "sim/run/assignment.h"

namespace seedbed::examples {
namespace {

// Work that is scheduled for each minute has run by then.
constexpr uint32_t kDefaultLongWaitMs = 70'000;

std::set<std::string> subjects_in(const std::vector<Difference>& differences) {
  std::set<std::string> subjects;
  for (const Difference& one : differences) subjects.insert(one.subject);
  return subjects;
}

std::set<std::string> names_in(const Trial& trial) {
  std::set<std::string> names;
  for (const Request& request : trial.tested()) names.insert(request.name());
  return names;
}

}  // namespace

void add_once(google::protobuf::RepeatedPtrField<std::string>& list, const std::string& text) {
  if (std::ranges::count(list, text) == 0) *list.Add() = text;
}

SearchState::SearchState(const Scenario& scenario, const SearchOptions& options)
    : scenario_(scenario), examples_(examples_of(scenario)), options_(options) {
  CHECK(sends_examples(scenario));
}

uint32_t SearchState::long_wait_ms() const {
  return examples_->has_wait_ms() ? examples_->wait_ms() : kDefaultLongWaitMs;
}

Masks SearchState::masks_with_patterns() const {
  return {masks.labels, {examples_->accept().begin(), examples_->accept().end()}};
}

uint32_t SearchState::replicas_of(const std::string& role) const {
  const auto found = std::ranges::find(scenario_.data.role(), role, &run::Role::name);
  CHECK(found != scenario_.data.role().end());
  return std::max<uint32_t>(found->count(), 1);
}

bool SearchState::promises_one_effect(const Request& request) const {
  return !idempotency_key_of(request).empty() ||
         std::ranges::any_of(examples_->once(), [&](const std::string& pattern) {
           return matches_pattern(request.name(), pattern);
         });
}

TrialRunner& SearchState::runner_of(Start start) {
  if (const auto known = runners_.find(start); known != runners_.end()) return known->second;
  Scenario scenario = deep_copy(scenario_);
  Examples& own = mutable_examples_of(scenario);
  own.clear_trial();
  if (start == Start::kWithStalls) own.mutable_trial()->set_way(Trial::STALL);
  for (run::Role& role : *scenario.data.mutable_role()) {
    if (start == Start::kSingleWorkers && scaled_workers_.contains(role.name())) role.set_count(1);
  }
  const uint64_t seed = options_.seed + (start == Start::kOtherSeed ? 1 : 0);
  return runners_.try_emplace(start, std::move(scenario), seed, stacks_).first->second;
}

// Each change costs a start.
void SearchState::add_scaled_workers(const std::set<std::string>& roles) {
  if (std::ranges::includes(scaled_workers_, roles)) return;
  scaled_workers_.insert(roles.begin(), roles.end());
  runners_.erase(Start::kSingleWorkers);
  std::erase_if(results_,
                [](const auto& entry) { return entry.first.first == Start::kSingleWorkers; });
}

void SearchState::count_trial() {
  if (!options_.goes_on(summary, work)) throw SearchStopped();
  summary.set_trials(summary.trials() + 1);
}

TrialResult SearchState::send_each_once() {
  count_trial();
  return runner_of(Start::kUsual).send_each_once();
}

const TrialResult& SearchState::run(const Trial& trial, Start start) {
  const std::pair key(start, trial.SerializeAsString());
  if (const auto known = results_.find(key); known != results_.end()) return known->second;
  count_trial();
  const TrialResult& result = results_[key] = runner_of(start).run(trial);
  masks.labels.insert(result.generated_column().begin(), result.generated_column().end());
  // Another trial takes the place of a kill without a restart, and a variation only adds masks.
  const bool is_optional =
      (is_cut(trial) && !trial.repeats()) || trial.delay_ms() > 0 || start == Start::kOtherSeed;
  if (!is_optional) add_gaps_of(trial, result);
  for (const Probe& probe : result.probe())
    probes_[probe.name()] = std::max(probes_[probe.name()], probe.count());
  note_other_checks(trial, result, start);
  return result;
}

void SearchState::add_gaps_of(const Trial& trial, const TrialResult& result) {
  for (const Unread& unread : result.unread()) {
    add_gap({.kind = Gap::Kind::kUnreadRows,
             .subject = unread.subject(),
             .cause = fmt::format("{} could not be read, so its rows were not compared: {}",
                                  unread.subject(), unread.why()),
             .remedy = "Name a client that can read it in options.examples.database, and end "
                       "transactions that lock it"});
  }
  for (const std::string& read : result.cut_read()) {
    add_gap({.kind = Gap::Kind::kLongReply,
             .subject = read,
             .cause = fmt::format("only the first 512 KiB of the reply to {} were compared", read),
             .remedy = "Let that request ask for less, such as for one page"});
  }
  const bool has_passed = result.is_finished() && result.reason().empty();
  if (has_passed || result.lacks_rows()) return;
  // The pauses of a day may make a correct service complain, so a failed check is no finding.
  if (trial.days() > 0) {
    return add_gap({.kind = Gap::Kind::kUnjudgedTrial,
                    .subject = "scheduled jobs",
                    .cause = "the day in which scheduled jobs are tried came to no verdict: " +
                             result.reason(),
                    .remedy = "Remove that obstacle, or declare the gap if no job needs a test"});
  }
  if (!result.failed_check().empty()) return;
  const std::string requests = subject_of(trial);
  add_gap({.kind = Gap::Kind::kUnjudgedTrial,
           .subject = requests,
           .cause = fmt::format("a trial{} came to no verdict: {}",
                                requests.empty() ? "" : " of " + requests, result.reason()),
           .remedy = "Remove that obstacle"});
}

void SearchState::note_other_checks(const Trial& trial, const TrialResult& result, Start start) {
  // A reproducer must be the same run, and a service that stays down cannot finish its work.
  const bool can_be_reported = start == (has_stall(trial) ? Start::kWithStalls : Start::kUsual) &&
                               (!is_cut(trial) || trial.repeats()) && trial.days() == 0;
  if (can_be_reported && !result.failed_check().empty() &&
      failed_checks_.insert(result.failed_check()).second)
    report(trial, {});
}

void SearchState::keep(const Trial& trial, int stage, Start start) {
  if (!options_.goes_on(summary, work)) throw SearchStopped();
  runner_of(start).keep(trial, stage);
}

void SearchState::forget_findings() {
  findings_.clear();
  failed_checks_.clear();
}

bool SearchState::is_known(const Trial& trial, const std::vector<Difference>& differences) const {
  const std::set<std::string> subjects = subjects_in(differences);
  return std::ranges::any_of(findings_, [&](const Finding& known) {
    const auto is_shared = [&](const Request& one) { return known.names.contains(one.name()); };
    if (known.check != check_of(trial)) return false;
    if (are_only_in_rows(differences) && known.names == names_in(trial)) return true;
    return std::ranges::any_of(trial.tested(), is_shared) &&
           std::ranges::includes(known.subjects, subjects);
  });
}

bool SearchState::is_accepted(const Trial& trial) {
  const std::string label = label_of(trial);
  return std::ranges::any_of(examples_->accept(), [&](const std::string& pattern) {
    if (!matches_pattern(label, pattern)) return false;
    add_once(*summary.mutable_accepted(), pattern);
    return true;
  });
}

void SearchState::note_use_of_patterns(const std::vector<Difference>& differences) {
  for (const std::string& pattern : examples_->accept()) {
    const auto is_excused = [&](const Difference& one) {
      // The label of several fields ends in ".*".
      return matches_pattern(one.label, pattern) || matches_pattern(one.subject, pattern) ||
             matches_pattern(pattern, one.label);
    };
    if (std::ranges::any_of(differences, is_excused))
      add_once(*summary.mutable_accepted(), pattern);
  }
}

void SearchState::report(Trial trial, const std::vector<Difference>& differences) {
  findings_.push_back({check_of(trial), names_in(trial), subjects_in(differences)});
  trial.set_differs_only_in_rows(are_only_in_rows(differences));
  if (!trial.allowed().empty())
    trial.mutable_masked()->Add(masks.labels.begin(), masks.labels.end());
  Scenario found = deep_copy(scenario_);
  Examples& own = mutable_examples_of(found);
  own.clear_request();
  *own.mutable_trial() = std::move(trial);
  options_.on_finding(found);
}

void SearchState::note_limit(const std::string& sentence) {
  add_once(*summary.mutable_note(), sentence);
}

void SearchState::add_gap(const Gap& gap) {
  const std::string kind(to_string(gap.kind));
  const auto is_same = [&](const SearchGap& one) {
    return one.kind() == kind && one.subject() == gap.subject;
  };
  if (std::ranges::any_of(summary.gap(), is_same) || declares_gap(scenario_.data, gap)) return;
  SearchGap& added = *summary.add_gap();
  added.set_kind(kind);
  added.set_subject(gap.subject);
  added.set_cause(gap.cause);
  added.set_remedy(gap.remedy);
}

Summary SearchState::finish(bool is_complete) {
  for (const auto& [start, runner] : runners_) {
    if (!runner.obstacle().empty())
      note_limit("Trials were slow, because they could not continue a snapshot: " +
                 runner.obstacle());
  }
  for (const std::string& sentence : options_.describe_probes({probes_.begin(), probes_.end()}))
    note_limit(sentence);
  summary.set_is_complete(is_complete);
  summary.mutable_masked()->Add(masks.labels.begin(), masks.labels.end());
  return summary;
}

}  // namespace seedbed::examples
