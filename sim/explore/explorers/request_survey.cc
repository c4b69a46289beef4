#include "sim/explore/explorers/request_survey.h"

#include <algorithm>

#include "sim/run/branch/steering.h"
#include "sim/run/plan/nodes.h"
#include "sim/run/plan/phases.h"
#include "sim/run/roles/setup_phase.h"

namespace seedbed {
namespace {

uint32_t usual_steps_of_request(int64_t servers) {
  constexpr uint32_t kStepsOfEachServer = 8;
  return kStepsOfEachServer * servers;
}

}  // namespace

RequestSurvey::RequestSurvey(const run::Scenario& resolved)
    : servers_(servers_of(resolved)),
      faults_begin_(kStart + faults_begin(resolved)),
      faults_end_(kStart + faults_end(resolved)) {}

EventKinds RequestSurvey::interests() const {
  return StepTracker::interests()
      .with(EventKind::kChoice)
      .with(EventKind::kInvoke)
      .with(EventKind::kReturn);
}

void RequestSurvey::on_event(const TraceEvent& event) {
  if (const std::optional<Duration> origin = origin_in(event)) {
    origin_ = *origin;
    requests_.clear();  // of the preparation
  }
  if (begins_request(event)) requests_.push_back(event.time);
  if (event.kind == EventKind::kInvoke) {
    steps_before_[event.id] = steps_;
  } else if (event.kind == EventKind::kReturn) {
    if (const auto open = steps_before_.extract(event.id))
      steps_during_.push_back(steps_ - open.mapped());
  } else if (event.kind != EventKind::kChoice && number(event.node) <= servers_) {
    ++steps_;
  }
}

Time RequestSurvey::end_of_start() const {
  Time end = faults_begin_;
  // Clients that only check the result say nothing about the start.
  if (!requests_.empty() && requests_.front() - origin_ < end + (faults_end_ - end) / 2)
    end = std::clamp(end, requests_.front() - origin_, requests_[requests_.size() / 3] - origin_);
  return std::max(end, kStart + 1ns);  // a branch at kStart would come before the set-up
}

RequestLoad RequestSurvey::load_between(Time begin, Time end) const {
  std::vector<uint32_t> steps = steps_during_;
  std::ranges::sort(steps);
  return {
      .requests = std::ranges::count_if(
          requests_, [&](Time time) { return begin <= time - origin_ && time - origin_ < end; }),
      .steps = steps.empty() ? usual_steps_of_request(servers_) : steps[steps.size() * 3 / 4]};
}

// As a rule, a turn has one operation.
RequestLoad planned_load(const run::Scenario& resolved) {
  const int64_t turns =
      clients_of(resolved) == 0 ? 0 : VALUE_OR_DEFAULT(resolved.workload(), operations);
  return {.requests = 2 * turns, .steps = usual_steps_of_request(servers_of(resolved))};
}

}  // namespace seedbed
