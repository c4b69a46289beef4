#include "sim/report/stopped_work.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <tuple>
#include <utility>

#include "sim/history/operation.h"
#include "sim/report/highlights.h"
#include "sim/report/scene.h"
#include "sim/report/sections.h"
#include "sim/report/text.h"
#include "sim/run/components/components.h"

namespace seedbed {
namespace {

constexpr size_t kMaxRepetitionsShown = 3;
constexpr size_t kMaxStepContent = 60;

// A step is a message that is sent, or a write that becomes durable.
using ItemSteps = std::span<const StoredEvent* const>;

struct StuckItem {
  std::string name;
  std::vector<const StoredEvent*> steps;
  EventIndex end{};        // until which it is stuck
  NodeId client = kWorld;  // if it is the work of one
};

bool is_step_of_work(const StoredEvent& event) {
  return event.kind == EventKind::kSend ||
         (event.kind == EventKind::kDurable && !event.content.empty());
}

StuckItem work_named(const ReportInput& input, const std::string& topic) {
  StuckItem item{.name = "on " + topic, .end = input.events.back().index};
  for (const StoredEvent& event : input.events) {
    if (is_step_of_work(event) && mentions(event.content, topic)) item.steps.push_back(&event);
  }
  return item;
}

StuckItem work_of_server(const ReportInput& input, NodeId server) {
  StuckItem item{.name = "of " + node_name(input, server), .end = input.events.back().index};
  for (const StoredEvent& event : input.events) {
    const bool is_sent_to_it = event.kind == EventKind::kSend && event.peer == server;
    if (is_step_of_work(event) && (event.node == server || is_sent_to_it))
      item.steps.push_back(&event);
  }
  return item;
}

// The client's requests between its two successes around `waiting`, and their nearest effects.
StuckItem work_of_client(const ReportInput& input, NodeId client, EventIndex waiting) {
  constexpr int kMaxCauses = 4;  // from a request to the reply of a second server
  StuckItem item{.name = "of " + node_name(input, client), .client = client};
  std::map<EventIndex, int> distances;  // from a request, in causes
  size_t before_last_request = 0;       // steps
  for (const StoredEvent& event : input.events) {
    item.end = event.index;
    if (event.kind == EventKind::kReturn && event.node == client &&
        event.value == static_cast<uint64_t>(Outcome::kOk)) {
      if (event.index >= waiting) {
        if (before_last_request > 0) item.steps.resize(before_last_request);  // that one succeeded
        break;
      }
      before_last_request = 0;
      item.steps.clear();
      distances.clear();
    }
    const bool is_send = event.kind == EventKind::kSend;
    const auto cause = distances.find(event.cause);
    if (is_send && event.node == client) {
      distances[event.index] = 0;
      before_last_request = item.steps.size();
    } else if (cause != distances.end() && cause->second < kMaxCauses) {
      distances[event.index] = cause->second + 1;
    } else if (!is_send || event.peer != client) {
      continue;
    }
    if (is_step_of_work(event)) item.steps.push_back(&event);
  }
  return item;
}

// The client of the oldest operation that is open at the end; kWorld if there is none.
NodeId longest_waiting_client(const ReportInput& input) {
  std::map<NodeId, EventIndex> invoked;
  for (const StoredEvent& event : input.events) {
    if (number(event.node) <= input.servers) continue;
    if (event.kind == EventKind::kInvoke) invoked[event.node] = event.index;
    if (event.kind == EventKind::kReturn || event.kind == EventKind::kCrash)
      invoked.erase(event.node);
  }
  const auto oldest =
      std::ranges::min_element(invoked, {}, [](const auto& entry) { return entry.second; });
  return oldest == invoked.end() ? kWorld : oldest->first;
}

StuckItem stuck_item(const ReportInput& input, const CheckResult* check) {
  if (check == nullptr)
    return work_of_client(input, longest_waiting_client(input), input.events.back().index);
  for (const std::string& topic : topics_of(check->message, input.node_names)) {
    if (StuckItem item = work_named(input, topic); !item.steps.empty()) return item;
  }
  const auto blamed = std::find_if(check->facts.rbegin(), check->facts.rend(),
                                   [](const Fact& fact) { return fact.node != kWorld; });
  if (blamed == check->facts.rend()) return {};
  if (number(blamed->node) <= input.servers) return work_of_server(input, blamed->node);
  return work_of_client(input, blamed->node, blamed->event);
}

// Equal for a step and its repetitions. Retries may differ in numbers, such as that of the attempt.
using StepIdentity = std::tuple<NodeId, NodeId, std::string_view, std::string>;

StepIdentity identity_of_step(const StuckItem& item, const StoredEvent& step) {
  // A client that gives up goes on with other keys and values, which is no progress.
  const std::string_view content = item.client != kWorld ? "" : step.content;
  if (step.kind == EventKind::kDurable) return {step.node, kWorld, "", std::string(content)};
  return {step.node, step.peer, step.caption, shape_of(content)};
}

size_t last_new_step(const StuckItem& item) {
  std::set<StepIdentity> seen;
  size_t last = 0;
  for (size_t i = 0; i < item.steps.size(); ++i) {
    if (seen.insert(identity_of_step(item, *item.steps[i])).second) last = i;
  }
  return last;
}

std::string text_of_step(const ReportInput& input, const StoredEvent& step) {
  const std::string content = cut(plain(step.content), kMaxStepContent);
  if (step.kind == EventKind::kDurable)
    return fmt::format("{} stored {}", node_name(input, step.node), content);
  return fmt::format("{} sent {} to {}{}", node_name(input, step.node), plain(step.caption),
                     node_name(input, step.peer), content.empty() ? "" : " [" + content + "]");
}

// What the world has made necessary since `step`: a retry, a recovery, or a takeover.
std::vector<std::string> continuations_after(const ReportInput& input, const StuckItem& item,
                                             const StoredEvent& step) {
  const bool is_message = step.kind == EventKind::kSend;
  std::vector<std::string> due;
  std::set<NodeId> holders{step.node, is_message ? step.peer : step.node};
  const StoredEvent* election = nullptr;
  const StoredEvent* loss = nullptr;
  bool has_arrived = false;
  for (const StoredEvent& event : input.events) {
    if (event.index <= step.index || event.index > item.end) continue;
    if (event.leads.value_or(false)) election = &event;
    if (is_message && event.id == step.id) {
      if (event.kind == EventKind::kDrop) loss = &event;
      has_arrived |= event.kind == EventKind::kReceive;
    }
    if (event.kind == EventKind::kStart && holders.erase(event.node) > 0) {
      due.push_back(fmt::format("the recovery of {}, which restarted at {}",
                                node_name(input, event.node), seconds_text(event.time)));
    }
  }
  if (loss != nullptr && !has_arrived) {
    due.push_back(fmt::format("a retry, because that message was dropped ({})",
                              to_string(static_cast<DropReason>(loss->value))));
  }
  if (election != nullptr) {
    due.push_back(fmt::format("the takeover by {}, which became a leader at {}",
                              node_name(input, election->node), seconds_text(election->time)));
  }
  return due;
}

// The mechanisms that the protocol declares for the check, each with what it has done in `later`.
std::vector<std::string> declared_continuations(const ProtocolSpec& protocol,
                                                const CheckResult& check, ItemSteps later) {
  const ComponentSpec* owner = component_of(protocol, check.name);
  const auto in_run = [&](const std::string& name) {
    return owner == nullptr ? name : qualified(owner->name, name);
  };
  std::vector<std::string> declared;
  for (const ContinuationSpec& one :
       (owner == nullptr ? protocol : *owner->protocol).continuations) {
    if (in_run(one.check) != check.name) continue;
    const auto last = std::find_if(later.rbegin(), later.rend(), [&](const StoredEvent* step) {
      return step->caption == one.message || step->caption == in_run(one.message);
    });
    declared.push_back(last == later.rend()
                           ? fmt::format("{}; no {} followed", one.mechanism, one.message)
                           : fmt::format("{}; the last {} was sent at {}", one.mechanism,
                                         one.message, seconds_text((*last)->time)));
  }
  return declared;
}

std::vector<std::string> repetitions_in(const ReportInput& input, const StuckItem& item,
                                        ItemSteps later) {
  struct Repetition {
    uint64_t count = 0;
    const StoredEvent* last = nullptr;
  };
  std::vector<Repetition> repetitions;
  std::map<StepIdentity, size_t> places;
  for (const StoredEvent* step : later) {
    const auto [place, is_new] =
        places.try_emplace(identity_of_step(item, *step), repetitions.size());
    if (is_new) repetitions.emplace_back();
    ++repetitions[place->second].count;
    repetitions[place->second].last = step;
  }
  std::ranges::stable_sort(repetitions, std::greater(), &Repetition::count);
  std::vector<std::string> texts;
  for (const auto& [count, last] : repetitions) {
    if (texts.size() == kMaxRepetitionsShown) break;
    texts.push_back(fmt::format("{}, {} until {}", text_of_step(input, *last),
                                count_text(count, "time"), seconds_text(last->time)));
  }
  return texts;
}

}  // namespace

std::optional<StoppedWork> stopped_work(const ReportInput& input, const CheckResult* check) {
  if (input.events.empty()) return std::nullopt;
  const StuckItem item = stuck_item(input, check);
  if (item.steps.empty()) return std::nullopt;
  const size_t last = last_new_step(item);
  const StoredEvent& step = *item.steps[last];
  const ItemSteps later = ItemSteps(item.steps).subspan(last + 1);
  StoppedWork work{
      .item = item.name,
      .last_step = fmt::format("{}  {}", seconds_text(step.time), text_of_step(input, step)),
      .continuations = continuations_after(input, item, step),
      .repetitions = repetitions_in(input, item, later)};
  if (item.client != kWorld) {
    work.continuations.push_back(fmt::format("an answer to {}, or else a retry after its timeout",
                                             node_name(input, item.client)));
  }
  if (check == nullptr) return work;
  for (std::string& declared : declared_continuations(input.protocol, *check, later))
    work.continuations.push_back(std::move(declared));
  return work;
}

}  // namespace seedbed
