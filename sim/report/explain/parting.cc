#include "sim/report/explain/parting.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <span>

#include "sim/report/scene.h"

namespace seedbed {
namespace {

constexpr size_t kStepsShown = 7;
constexpr size_t kStepsOfLeadUp = 3;

using EventSpan = std::span<const StoredEvent>;

// The events that mention `topic`, or if that is empty, those of the node.
StoryEvents steps_of(const Narration& story, EventSpan events, NodeId node,
                     const std::string& topic) {
  StoryEvents steps;
  for (const StoredEvent& event : events) {
    const bool is_step =
        event.kind != EventKind::kClock && event.kind != EventKind::kDrop && story.is_drawn(event);
    if (topic.empty() ? event.node == node && is_step : mentions(story.body(event), topic))
      steps.push_back(&event);
  }
  return steps;
}

// The first event of the excerpt, from `parted` on, that the passing run lacks. Faults do not
// count: the reader knows of them.
const StoredEvent* first_unmatched(const Narration& failing, const Excerpt& excerpt,
                                   EventIndex parted, const Narration& passing,
                                   EventSpan passing_rest) {
  std::set<std::string> in_passing;
  for (const StoredEvent& event : passing_rest) in_passing.insert(passing.sentence(event));
  for (const StoredEvent* event : excerpt.events) {
    const bool is_step = event->kind == EventKind::kSend || event->kind == EventKind::kProbe ||
                         event->kind == EventKind::kDurable || event->kind == EventKind::kReturn ||
                         event->kind == EventKind::kReceive || event->kind == EventKind::kReached;
    if (event->index < parted || !is_step || in_passing.contains(failing.sentence(*event)))
      continue;
    const StoredEvent* send = failing.send_of(*event);
    return send != nullptr && send->index >= parted ? send : event;
  }
  const bool has_mistake = excerpt.mistake != nullptr && excerpt.mistake->index >= parted;
  return has_mistake ? excerpt.mistake : nullptr;
}

// The event at which the run parts, and then the steps from `begin` on.
std::vector<std::string> lines_from(const Narration& story, EventSpan rest,
                                    const StoryEvents& steps, size_t begin) {
  std::vector<std::string> lines;
  const bool is_first_step = begin < steps.size() && !rest.empty() && steps[begin] == &rest.front();
  if (!rest.empty() && !is_first_step) lines.push_back(story.line(rest.front()));
  for (size_t i = begin; i < std::min(steps.size(), begin + kStepsShown); ++i) {
    lines.push_back(story.line(*steps[i]));
  }
  return lines;
}

// What the clients of the failure's facts were told instead.
void add_other_answers(const Narration& failing, const Excerpt& excerpt, const Narration& passing,
                       EventSpan passing_rest, Parting& parting) {
  for (const StoredEvent* fact : excerpt.facts) {
    if (fact->kind != EventKind::kReturn) continue;
    for (const StoredEvent& event : passing_rest) {
      if (event.kind != EventKind::kReturn || event.id != fact->id) continue;
      const bool is_shown =
          std::count(parting.passing.begin(), parting.passing.end(), passing.line(event)) > 0;
      if (is_shown || passing.sentence(event) == failing.sentence(*fact)) continue;
      parting.failing.push_back(failing.line(*fact));
      parting.passing.push_back(passing.line(event));
    }
  }
}

}  // namespace

Parting find_parting(const Narration& failing, const Excerpt& excerpt, const Narration& passing) {
  const auto is_same_step = [&](const StoredEvent* a, const StoredEvent* b) {
    return failing.sentence(*a) == passing.sentence(*b);
  };
  const auto [in_failing, in_passing] =
      std::mismatch(failing.events().begin(), failing.events().end(), passing.events().begin(),
                    passing.events().end(), [&](const StoredEvent& a, const StoredEvent& b) {
                      return a.time == b.time && is_same_step(&a, &b);
                    });
  const EventSpan failing_rest(in_failing, failing.events().end());
  const EventSpan passing_rest(in_passing, passing.events().end());
  if (failing_rest.empty()) return {};
  const StoredEvent& first = failing_rest.front();
  const StoredEvent* unmatched =
      first_unmatched(failing, excerpt, first.index, passing, passing_rest);
  const NodeId node = unmatched == nullptr ? first.node : unmatched->node;

  std::string topic;
  for (const std::string& name : excerpt.topics) {
    if (unmatched != nullptr && mentions(failing.body(*unmatched), name) &&
        name.size() > topic.size())
      topic = name;
  }

  const StoryEvents ours = steps_of(failing, failing_rest, node, topic);
  const StoryEvents theirs = steps_of(passing, passing_rest, node, topic);
  auto [our_step, their_step] =
      std::mismatch(ours.begin(), ours.end(), theirs.begin(), theirs.end(), is_same_step);
  const auto target = std::find(ours.begin(), ours.end(), unmatched);
  if (target != ours.end() && target - our_step > static_cast<ptrdiff_t>(kStepsOfLeadUp)) {
    our_step = target - kStepsOfLeadUp;
    const Time time = (*our_step)->time;
    their_step = std::find_if(their_step, theirs.end(),
                              [&](const StoredEvent* step) { return step->time >= time; });
  }
  Parting parting{
      .event = first.index,
      .time = passing_rest.empty() ? first.time : std::min(first.time, passing_rest.front().time),
      .followed = topic.empty() ? failing.name_of(node) : topic,
      .failing =
          lines_from(failing, failing_rest, ours, static_cast<size_t>(our_step - ours.begin())),
      .passing = lines_from(passing, passing_rest, theirs,
                            static_cast<size_t>(their_step - theirs.begin()))};
  add_other_answers(failing, excerpt, passing, passing_rest, parting);
  return parting;
}

}  // namespace seedbed
