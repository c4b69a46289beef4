#include "sim/report/failure_story.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/report/sections.h"
#include "sim/report/witness.h"
#include "sim/run/plan/subject.h"

namespace seedbed {
namespace {

// The last time before that when a server said what does not fit what it was told about the same.
const StoredEvent* contradiction(const ReportInput& input, const CheckResult& check,
                                 EventIndex until) {
  const StoredEvent* last = nullptr;
  const std::vector<std::string> topics = topics_of(check.message, input.node_names);
  for (const StoredEvent& event : input.events) {
    if (event.index > until) break;
    const auto named = [&](const std::string& topic) { return mentions(event.caption, topic); };
    if (event.contradicts && std::any_of(topics.begin(), topics.end(), named)) last = &event;
  }
  return last;
}

// Where it was noticed. Code that stopped the run itself did so in its last event.
EventIndex noticed_at(const ReportInput& input, const CheckResult* decided) {
  if (decided != nullptr) {
    // What was judged when all was over has its place where clients were told.
    const auto told = [&](const Fact& fact) {
      return !answers_behind(input.events, fact.event).empty();
    };
    const std::vector<Fact>& facts = decided->facts;
    const bool by_clients = !facts.empty() && std::any_of(facts.begin(), facts.end(), told);
    return by_clients
               ? std::max_element(facts.begin(), facts.end(),
                                  [](const Fact& a, const Fact& b) { return a.event < b.event; })
                     ->event
               : decided->event;
  }
  const RunEnd end = input.result.run_end;
  const bool by_itself =
      end == RunEnd::kInvariant || end == RunEnd::kException || has_crashed(input.result);
  if (!by_itself && end != RunEnd::kRefused) return kNoEvent;
  for (size_t i = input.events.size(); i-- > 0;) {
    const EventKind kind = input.events[i].kind;
    if (kind != EventKind::kEnd && tells_something(kind)) return input.events[i].index;
  }
  return kNoEvent;
}

void aim_at_finding(SceneLimits& limits, const ReportInput& input, const CheckResult& check,
                    EventIndex at) {
  limits.about = fmt::format("{} {}", check.contrast.actual, check.contrast.expected);
  limits.topics = check.contrast.topics;
  limits.due = check.contrast.expected;
  if (const CheckResult* first = broken_before(input.result, check);
      first != nullptr && !limits.black_box) {
    limits.broke_first = first->contrast.decided->event;
    limits.about += " " + first->message;
  }
  if (check.contrast.decided) limits.decided = check.contrast.decided->event;
  const std::vector<const StoredEvent*> answers = answers_behind(input.events, limits.decided);
  if (!answers.empty()) limits.decided = answers.front()->index;
  const EventIndex until = check.contrast.decided ? check.contrast.decided->event : at;
  if (const StoredEvent* before = contradiction(input, check, until))
    limits.decided = before->index;
}

}  // namespace

const CheckResult* broken_before(const RunResult& result, const CheckResult& check) {
  const CheckResult* first = &check;
  for (const CheckResult& other : result.checks) {
    if (other.status != CheckStatus::kViolation || !other.contrast.decided ||
        !first->contrast.decided)
      continue;
    if (other.contrast.decided->event < first->contrast.decided->event) first = &other;
  }
  return first == &check ? nullptr : first;
}

bool has_short_script(const ReportInput& input) {
  constexpr size_t kMaxListedLines = 12;
  return !input.schedule.empty() && input.schedule.size() <= kMaxListedLines;
}

EventIndex end_of_story(const ReportInput& input) {
  const CheckResult* check = deciding_check(input.result);
  EventIndex end = noticed_at(input, check);
  if (check != nullptr) {
    for (const Fact& fact : check->facts) end = std::max(end, fact.event);
  }
  return end == kNoEvent ? EventIndex{UINT64_MAX} : end;
}

FailureStory failure_story(const ReportInput& input, size_t rows, bool details) {
  const CheckResult* check = deciding_check(input.result);
  FailureStory story{.noticed = noticed_at(input, check)};
  SceneLimits limits{.faults_are_needed = has_short_script(input),
                     .black_box = subject_of(input.protocol).is_black_box,
                     .servers = input.servers,
                     .has_probes = details};
  for (size_t id = input.servers + 1; limits.black_box && id < input.parts.size(); ++id)
    limits.clients_are_programs |= !input.parts[id].empty();
  if (check != nullptr) {
    aim_at_finding(limits, input, *check, story.noticed);
    story.facts = check->facts;
    const std::optional<Fact>& blamed = check->contrast.decided;
    if (blamed && blamed->node != kWorld &&
        std::ranges::count(story.facts, blamed->event, &Fact::event) == 0)
      story.facts.push_back(*blamed);
  }
  limits.rows = story.facts.size() + rows;
  limits.rows_with_losses = limits.rows + rows;
  story.scene = choose_scene(input.events, story.facts, story.noticed, input.node_names, limits);
  return story;
}

}  // namespace seedbed
