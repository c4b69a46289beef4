#include "sim/check/services/service_model.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "sim/check/model/model.h"
#include "sim/check/services/rules.h"
#include "sim/core/check.h"

namespace seedbed {
namespace {

constexpr ServiceModel kServiceModels[] = {
    {ServiceKind::kFeed, "feed", "Feed", "feeds", "order and completeness",
     "publish, watch: messages arrive in order and without gaps", check_feed},
    {ServiceKind::kLease, "lease", "Lease", "leases", "exclusion and fencing",
     "grant, renew, revoke, inspect, fenced-write: one holder at a time", check_lease},
    {ServiceKind::kJobQueue, "job-queue", "JobQueue", "job queues", "delivery",
     "submit, take, finish, abandon, audit: no job is lost", check_job_queue}};

EventIndex last_event_of(const Entry& entry) { return std::max(entry.invoked, entry.returned); }

void sort_anomalies(std::vector<WorkloadAnomaly>& anomalies) {
  for (WorkloadAnomaly& anomaly : anomalies) {
    std::vector<const Entry*>& entries = anomaly.entries;
    std::sort(entries.begin(), entries.end(),
              [](const Entry* a, const Entry* b) { return last_event_of(*a) < last_event_of(*b); });
    entries.erase(std::unique(entries.begin(), entries.end()), entries.end());
  }
  std::stable_sort(anomalies.begin(), anomalies.end(), [](const auto& a, const auto& b) {
    return last_event_of(*a.entries.back()) < last_event_of(*b.entries.back());
  });
}

}  // namespace

std::span<const ServiceModel> service_models() { return kServiceModels; }

const ServiceModel* find_service_model(std::string_view name) {
  for (const ServiceModel& model : kServiceModels) {
    if (model.name == name) return &model;
  }
  return nullptr;
}

std::vector<std::string> all_model_names() {
  std::vector<std::string> names;
  for (const Model* model : models()) names.emplace_back(model->name);
  for (const ServiceModel& model : kServiceModels) names.emplace_back(model.name);
  return names;
}

WorkloadOutcome check_service(const ServiceModel& model, const History& history,
                              std::span<const ServiceOperation> operations) {
  CHECK(history.order() == Order::kRealTime);
  WorkloadOutcome outcome;
  const EventTimes times(history);
  std::map<std::string_view, ServiceOperations> by_key;
  for (const ServiceOperation& operation : operations) {
    by_key[operation.entry->operation.key].push_back(&operation);
    outcome.evaluated += operation.entry->ok() ? 1 : 0;
    if (operation.duration && !times.known())
      outcome.undecided = "operations have durations, but not every event has a time";
  }
  outcome.keys = by_key.size();
  for (auto& [key, of_key] : by_key) {
    const size_t earlier = outcome.anomalies.size();
    model.rules({.operations = std::move(of_key), .times = times}, &outcome);
    for (size_t i = earlier; i < outcome.anomalies.size() && !key.empty(); ++i)
      outcome.anomalies[i].message += fmt::format(" (key {})", in_quotes(key));
  }
  sort_anomalies(outcome.anomalies);
  if (outcome.evaluated == 0) outcome.undecided = "no operation ended ok: nothing was judged";
  return outcome;
}

}  // namespace seedbed
