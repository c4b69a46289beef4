#include "sim/report/page/run_operations.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "sim/check/isolation/proof/legal_reads.h"
#include "sim/check/isolation/translation.h"
#include "sim/check/workloads/rewritten_lists.h"
#include "sim/core/check.h"
#include "sim/core/component_event.h"
#include "sim/history/history.pb.h"
#include "sim/history/printable.h"
#include "sim/report/page/history_page.h"
#include "sim/report/payload_fields.h"
#include "sim/report/sections.h"
#include "sim/run/plan/subject.h"

namespace seedbed {
namespace {

constexpr size_t kMaxOverlapping = 8;

PageJson operation_bar(const PageOperation& one, const char* mark, size_t fact) {
  const bool is_open = one.outcome == Outcome::kInfo;
  const std::string begin = seconds_text(one.invoked_at);
  return {{"client", printable(one.client)},
          {"from", number(one.invoked)},
          {"to", is_open ? PageJson() : PageJson(number(one.returned))},
          {"mark", mark},
          {"number", fact},
          {"text", printable(abridged(fmt::format("{} → {}", one.request, one.result), 4000))},
          {"when", is_open ? "from " + begin : begin + " to " + seconds_text(one.returned_at)},
          {"event", number(one.returned == kNoEvent ? one.invoked : one.returned)}};
}

// A check's result has an anomaly only in words, so the history is judged again, level by level,
// until the same sentence comes out.
PageJson reported_anomaly(const History& history, const std::string& sentence) {
  constexpr uint64_t kMaxSteps = 5'000'000;
  for (size_t i = kIsolationLevels; i-- > 0;) {
    const auto level = static_cast<IsolationLevel>(i);
    const IsolationVerdict verdict =
        judge_isolation(history, {.only = level, .max_steps = kMaxSteps});
    for (ShownAnomaly anomaly : verdict.anomalies) {
      if (anomaly.sentence != sentence) continue;
      anomaly.legal = legal_reads(history, anomaly);
      return {{"anomalies", PageJson::array({anomaly_figure(history, anomaly)})}};
    }
  }
  return nullptr;
}

}  // namespace

RunOperations::RunOperations(const ReportInput& input)
    : input_(input), component_(component_of(input.protocol, input.result.reason_check)) {}

void RunOperations::on_event(const TraceEvent& event, const StoredEvent& words) {
  if (event.kind == EventKind::kInvoke) {
    const auto* payload = dynamic_cast<const history::Operation*>(event.payload);
    running_[event.id] = operations_.size();
    operations_.push_back({.client = node_name(input_, event.node),
                           .key = payload == nullptr ? "" : payload->key(),
                           .request = std::string(words.caption),
                           .invoked = event.index,
                           .invoked_at = event.time,
                           .is_internal = !subject_of(input_.protocol).is_black_box &&
                                          number(event.node) <= input_.servers});
    add_to_history(event);
  } else if (event.kind == EventKind::kReturn) {
    const auto running = running_.extract(event.id);
    if (running.empty()) return;
    PageOperation& one = operations_[running.mapped()];
    // The record of a program repeats the request.
    const bool repeats = words.caption.starts_with(one.request + " ");
    one.result = words.caption.substr(repeats ? one.request.size() + 1 : 0);
    one.outcome = outcome_from(event.value);
    one.returned = event.index;
    one.returned_at = event.time;
    add_to_history(event);
  }
}

void RunOperations::add_to_history(const TraceEvent& event) {
  if (!history_ || input_.result.verdict == Verdict::kPass) return;
  const std::optional<TraceEvent> own =
      component_ == nullptr ? event : within_component(component_->name, event);
  try {
    if (own) history_->on_event(*own);
  } catch (const ConfigError&) {
    history_.reset();  // a workload with payloads of its own
  }
}

PageJson RunOperations::contradiction(const CheckResult& check) const {
  std::map<EventIndex, size_t> facts;  // their numbers
  for (size_t i = 0; i < check.facts.size(); ++i) facts.emplace(check.facts[i].event, i + 1);
  facts.erase(kNoEvent);
  std::map<const PageOperation*, size_t> named;
  const PageOperation* last = nullptr;
  for (const PageOperation& one : operations_) {
    auto fact = facts.find(one.returned);
    if (fact == facts.end()) fact = facts.find(one.invoked);
    if (fact == facts.end()) continue;
    named[&one] = fact->second;
    if (last == nullptr || one.returned > last->returned) last = &one;
  }
  if (last == nullptr) return nullptr;
  PageJson bars = PageJson::array();
  size_t others = 0;
  for (const PageOperation& one : operations_) {
    if (const auto found = named.find(&one); found != named.end()) {
      bars.push_back(operation_bar(one, &one == last ? "suspect" : "kept", found->second));
      bars.back()["fact"] = printable(check.facts[found->second - 1].text);
      continue;
    }
    const bool overlaps = one.invoked < last->returned && one.returned > last->invoked;
    const bool matters = one.key == last->key && one.outcome != Outcome::kFail;
    if (overlaps && matters && others++ < kMaxOverlapping) {
      bars.push_back(operation_bar(one, "other", 0));
    }
  }
  return {{"title", printable(check.name)},
          {"notes", PageJson::array()},
          {"message", printable(check.message)},
          {"hidden", 0},
          {"bars", std::move(bars)}};
}

PageJson RunOperations::isolation(const CheckResult& check) const {
  const std::string& anomaly = check.contrast.anomaly;
  if (!history_ || anomaly.empty()) return nullptr;
  const std::optional<History> translated = as_transactions(history_->so_far());
  const History& history = translated ? *translated : history_->so_far();
  PageJson figure = reported_anomaly(history, anomaly);
  return figure.is_null() ? reported_anomaly(lists_as_registers(history), anomaly) : figure;
}

}  // namespace seedbed
