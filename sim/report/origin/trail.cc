#include "sim/report/origin/trail.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

#include "sim/history/printable.h"
#include "sim/report/logs/key_events.h"
#include "sim/report/origin/search_terms.h"
#include "sim/report/sections.h"
#include "sim/report/witness.h"
#include "sim/run/plan/subject.h"

namespace seedbed {
namespace {

constexpr size_t kMostTrailSteps = 12;
constexpr size_t kMostTrailHops = 3;  // that are listed; all are followed
constexpr size_t kMostTrailServers = 2;
constexpr size_t kMostTrailSubjects = 2;
constexpr size_t kLongestStepText = 130;
constexpr size_t kLongestStepTerm = 40;
constexpr size_t kWholePayload = 64 << 10;

// The part of `text` around `term`.
std::string excerpt_around(std::string_view text, const std::string& term) {
  constexpr size_t kLead = 30;
  const size_t at = find_term(text, term);
  if (text.size() <= kLongestStepText || at == std::string_view::npos || at <= 2 * kLead)
    return cut(plain(text), kLongestStepText);
  size_t begin = 0;
  while (begin < at - kLead) begin += decode_utf8(text.substr(begin)).size;
  return ".." + cut(plain(text.substr(begin)), kLongestStepText);
}

bool is_file_link(const StoredEvent& event) {
  return event.kind == EventKind::kDurable &&
         static_cast<DurableChange>(number(event.peer)) == DurableChange::kLink;
}

// True if the event shows the state of its own node.
bool shows_own_state(const StoredEvent& event) {
  return event.kind == EventKind::kDurable || event.kind == EventKind::kProbe;
}

class TrailFinder {
 public:
  TrailFinder(const ReportInput& input, const CheckResult& finding)
      : input_(input), finding_(finding), terms_(search_terms(input, finding)) {}

  // Steps are added in order of importance, since the list is bounded.
  Trail find() {
    std::vector<const StoredEvent*> anchors = server_facts();
    if (anchors.empty()) return {};
    const StoredEvent& last = *anchors.front();
    const StoredEvent* source = follow_actual(last);
    follow_expected(last);
    if (source != nullptr && is_server(source->node) &&
        std::ranges::count(anchors, source->node, &StoredEvent::node) == 0)
      anchors.push_back(source);
    follow_subjects(last);
    for (const StoredEvent* anchor : anchors) follow_restart(*anchor);
    follow_leadership(last, earliest_before(last));
    if (std::ranges::all_of(trail_, [&](const TrailStep& step) { return is_fact(*step.event); }))
      trail_.clear();
    name_changed_file(last);
    std::ranges::sort(trail_, {}, [](const TrailStep& step) { return step.event->index; });
    return std::move(trail_);
  }

 private:
  bool is_server(NodeId node) const { return node != kWorld && number(node) <= input_.servers; }

  // True for a fact, and for the message that the report prints beside it.
  bool is_fact(const StoredEvent& event) const {
    return std::ranges::any_of(finding_.facts, [&](const Fact& fact) {
      return fact.event == event.index || prompt_of(input_.events, fact.event) == &as_sent(event);
    });
  }

  const StoredEvent* event_at(EventIndex index) const {
    const auto found = std::ranges::lower_bound(input_.events, index, {}, &StoredEvent::index);
    return found != input_.events.end() && found->index == index ? &*found : nullptr;
  }

  // The last event before `end` that matches, on any node; nullptr if there is none.
  template <class Predicate>
  const StoredEvent* last_before(const StoredEvent& end, const Predicate& matches) const {
    for (const StoredEvent* event = &end; event != input_.events.data();) {
      if (matches(*--event)) return event;
    }
    return nullptr;
  }

  // The last event before `end` that matches, on the node of `end`.
  template <class Predicate>
  const StoredEvent* last_local(const StoredEvent& end, const Predicate& matches) const {
    return last_before(
        end, [&](const StoredEvent& event) { return event.node == end.node && matches(event); });
  }

  // The last fact of each server, latest first. A client's fact stands for the answer behind it.
  std::vector<const StoredEvent*> server_facts() const {
    std::vector<const StoredEvent*> anchors;
    for (size_t i = finding_.facts.size(); i-- > 0 && anchors.size() < kMostTrailServers;) {
      const auto answers = answers_behind(input_.events, finding_.facts[i].event);
      const StoredEvent* event = answers.empty() ? event_at(finding_.facts[i].event) : answers[0];
      if (event != nullptr && is_server(event->node) &&
          std::ranges::count(anchors, event->node, &StoredEvent::node) == 0)
        anchors.push_back(event);
    }
    return anchors;
  }

  // The sending of a received message, which has its content; any other event itself.
  const StoredEvent& as_sent(const StoredEvent& event) const {
    if (event.kind != EventKind::kReceive || event.cause >= event.index) return event;
    const StoredEvent* sent = event_at(event.cause);
    const bool fits = sent != nullptr && sent->kind == EventKind::kSend && sent->id == event.id;
    return fits ? *sent : event;
  }

  std::string_view wording(const StoredEvent& event) const {
    switch (event.kind) {
      case EventKind::kSend:
      case EventKind::kReceive:
      case EventKind::kDurable: return as_sent(event).content;
      case EventKind::kInvoke:
      case EventKind::kProbe: return event.caption;
      default: return {};
    }
  }

  // The event's decoded payload if it contains `term`; otherwise empty.
  std::string fields_with(const StoredEvent& event, const std::string& term) const {
    const StoredEvent& sent = as_sent(event);
    if (term.empty() || sent.payload.find(term) == std::string_view::npos ||
        sent.name.ends_with(".ShownState"))
      return "";
    std::string fields = decoded_fields(sent, kWholePayload);
    return has_term(fields, term) ? fields : "";
  }

  // A reply seldom repeats the key, so it is about whatever its request was about.
  bool is_about(const StoredEvent& event, const std::string& subject) const {
    if (has_term(wording(event), subject) || !fields_with(event, subject).empty()) return true;
    const StoredEvent& sent = as_sent(event);
    if (sent.kind != EventKind::kSend) return false;
    if (!is_server(sent.node) && node_name(input_, sent.node) == subject) return true;
    if (!sent.name.ends_with(".Response")) return false;
    const StoredEvent* request = prompt_of(input_.events, sent.index);
    return request != nullptr && request->node == sent.peer &&
           sent.caption.starts_with(request->caption) && has_term(request->content, subject);
  }

  // Another key may have the same value, even in the same message, so the key must fit too.
  bool carries(const StoredEvent& event, const std::string& value) const {
    const std::string_view words = wording(event);
    const size_t at = find_term(words, value);
    if (at == std::string_view::npos) return false;
    const auto is_in_value = [&](const std::string& subject) { return has_term(value, subject); };
    if (terms_.subjects.empty() || std::ranges::any_of(terms_.subjects, is_in_value)) return true;
    const std::string& key = terms_.subjects.front();
    const bool is_assigned = at > 0 && words[at - 1] == '=';
    if (is_assigned && !is_dotted_id(value)) return has_term(words, key + '=' + value);
    return is_about(event, key);
  }

  // True if the node stores or reports the key, but not with `value`.
  bool shows_other_value(const StoredEvent& event, const std::string& value) const {
    if (!shows_own_state(event) || has_term(wording(event), value)) return false;
    const size_t equals = value.find_first_of("=\"[{");
    if (equals != std::string::npos && value[equals] == '=')
      return has_term(wording(event), value.substr(0, equals));
    return !terms_.subjects.empty() && has_term(wording(event), terms_.subjects.front());
  }

  // The first event of the node's latest unbroken series with `value`, up to and including `end`.
  // An earlier series may have had the same value by chance.
  const StoredEvent* start_of_series(const StoredEvent& end, const std::string& value) const {
    const StoredEvent* first = carries(end, value) ? &end : nullptr;
    // A stale answer lies after the newer write, so only the node's own state opens a series.
    bool is_open = first != nullptr && shows_own_state(end);
    last_local(end, [&](const StoredEvent& event) {
      if (!carries(event, value)) return is_open && shows_other_value(event, value);
      first = &event;
      is_open = is_open || shows_own_state(event);
      return event.kind == EventKind::kInvoke;
    });
    return first;
  }

  // Returns the earliest event to which the actual value can be followed, or nullptr.
  const StoredEvent* follow_actual(const StoredEvent& anchor) {
    for (const std::string& value : terms_.actual) {
      const StoredEvent* first = start_of_series(anchor, value);
      if (first == nullptr) continue;
      for (size_t hops = 0; &as_sent(*first) != first; ++hops) {
        if (hops < kMostTrailHops) add_mention(first, "brings", value);
        first = start_of_series(as_sent(*first), value);  // at least the sending itself
      }
      add_mention(first, "earliest found with", value);
      if (is_server(first->node)) follow_inputs(*first, value);
      return first;
    }
    return nullptr;
  }

  // What a server had and heard when it made `value`.
  void follow_inputs(const StoredEvent& made, const std::string& value) {
    const auto is_other = [&](const StoredEvent& event) { return shows_other_value(event, value); };
    add_mention(last_local(made, is_other), "before", value);
    follow_subjects(made);
  }

  void follow_expected(const StoredEvent& anchor) {
    for (const std::string& value : terms_.expected) {
      const auto has_it = [&](const StoredEvent& event) {
        return is_server(event.node) && carries(event, value);
      };
      if (const StoredEvent* own = last_local(anchor, has_it))
        return add_mention(own, "has the expected", value);
      if (const StoredEvent* other = last_before(anchor, has_it))
        return add_mention(other, "has the expected", value);
    }
  }

  void follow_subjects(const StoredEvent& anchor) {
    size_t found = 0;
    for (const std::string& subject : terms_.subjects) {
      const auto last_of = [&](EventKind kind) {
        return last_local(anchor, [&](const StoredEvent& event) {
          return event.kind == kind && is_about(event, subject);
        });
      };
      const StoredEvent* stored = last_of(EventKind::kDurable);
      const StoredEvent* received = last_of(EventKind::kReceive);
      add_mention(stored, "about", subject);
      add_mention(received, "about", subject);
      if (received != nullptr && is_dotted_id(subject)) {
        // A retry may arrive long after the original.
        const auto first = std::ranges::find_if(input_.events, [&](const StoredEvent& event) {
          return event.node == anchor.node && event.kind == EventKind::kReceive &&
                 is_about(event, subject);
        });
        add_mention(&*first, "about", subject);
      }
      if ((stored != nullptr || received != nullptr) && ++found == kMostTrailSubjects) return;
    }
  }

  void follow_restart(const StoredEvent& anchor) {
    const auto is_crash = [](const StoredEvent& event) { return event.kind == EventKind::kCrash; };
    // Work that never ends may have been forgotten after its last fact.
    const StoredEvent* noticed =
        finding_.status == CheckStatus::kLiveness ? event_at(finding_.event) : nullptr;
    const StoredEvent* start =
        last_before(noticed == nullptr ? anchor : *noticed, [&](const StoredEvent& event) {
          return event.node == anchor.node && event.kind == EventKind::kStart;
        });
    const StoredEvent* crash = start == nullptr ? nullptr : last_local(*start, is_crash);
    if (crash == nullptr) return;
    // Of several crashes with no message sent between them, the first ended the working process.
    size_t crashes = 0;
    last_local(*start, [&](const StoredEvent& event) {
      if (is_crash(event)) {
        crash = &event;
        ++crashes;
      }
      return event.kind == EventKind::kSend;
    });
    add({crash,
         fmt::format("crashes{}{}", crash->lost_writes.empty() ? "" : ", and ", crash->lost_writes),
         ""});
    add({start, "restarts", crashes > 1 ? fmt::format("after {} crashes", crashes) : ""});
    follow_replaced_file(*start);
    for (const std::string& subject : terms_.subjects) {
      const StoredEvent* known = last_local(*crash, [&](const StoredEvent& event) {
        return shows_own_state(event) && is_about(event, subject);
      });
      if (known != nullptr) return add_mention(known, "before the crash, about", subject);
    }
  }

  // Checkpoints and snapshots are written under one name, and then renamed.
  void follow_replaced_file(const StoredEvent& start) {
    std::map<uint64_t, std::string_view> names;  // by file
    TrailStep renamed{.reason = "its last rename before the restart"};
    for (const StoredEvent& event : input_.events) {
      if (&event == &start) break;
      if (event.node != start.node || event.kind != EventKind::kDurable) continue;
      const std::string_view first = names.try_emplace(event.id, event.name).first->second;
      if (!is_file_link(event) || first == event.name) continue;
      renamed.event = &event;
      renamed.text = fmt::format("renames {} to {}", first, event.name);
    }
    add(std::move(renamed));
  }

  // A check says what a change of the disk means, but not whether it was to a log or a checkpoint.
  void name_changed_file(const StoredEvent& fact) {
    if (fact.kind != EventKind::kDurable || !fact.content.empty() || fact.name.empty()) return;
    add({&fact,
         fmt::format("{} the file {}", is_file_link(fact) ? "creates or replaces" : "changes",
                     fact.name),
         "the write that the check cites"});
  }

  // The first step or fact; kNoEvent if none is older than `anchor`.
  EventIndex earliest_before(const StoredEvent& anchor) const {
    EventIndex first = anchor.index;
    for (const TrailStep& step : trail_) {
      if (step.event->time < anchor.time) first = std::min(first, step.event->index);
    }
    if (first == anchor.index) return kNoEvent;
    return std::min(first, finding_.facts.front().event);
  }

  void follow_leadership(const StoredEvent& anchor, EventIndex since) {
    const StoredEvent* change = last_local(anchor, [](const StoredEvent& event) {
      return event.leads.has_value() || event.kind == EventKind::kCrash;
    });
    if (since != kNoEvent && change != nullptr && change->leads.value_or(false) &&
        change->index > since)
      add({change, describe(*change, ""), ""});
  }

  std::string describe(const StoredEvent& event, const std::string& term) const {
    const std::string fields = has_term(wording(event), term) ? "" : fields_with(event, term);
    std::string words = excerpt_around(fields.empty() ? wording(event) : fields, term);
    if (!words.empty()) words.insert(0, ": ");
    switch (event.kind) {
      case EventKind::kSend:
        return fmt::format("sends {} to {}{}", event.caption, node_name(input_, event.peer), words);
      case EventKind::kReceive:
        return fmt::format("receives {} from {}{}", event.caption, node_name(input_, event.peer),
                           words);
      case EventKind::kDurable: return "stores" + words;
      case EventKind::kInvoke: return "asks" + words;
      default: return "reports" + words;
    }
  }

  void add_mention(const StoredEvent* event, std::string_view relation, const std::string& term) {
    if (event == nullptr) return;
    add({event, describe(*event, term),
         fmt::format("{} {}", relation, cut(plain(term), kLongestStepTerm))});
  }

  void add(TrailStep step) {
    if (step.event != nullptr && trail_.size() < kMostTrailSteps &&
        std::ranges::count(trail_, step.event, &TrailStep::event) == 0)
      trail_.push_back(std::move(step));
  }

  const ReportInput& input_;
  const CheckResult& finding_;
  const SearchTerms terms_;
  Trail trail_;
};

}  // namespace

Trail find_trail(const ReportInput& input, const CheckResult& finding) {
  if (subject_of(input.protocol).is_black_box) return {};
  return TrailFinder(input, finding).find();
}

void write_trail(Page& page, const ReportInput& input, const Trail& trail, const Ink& ink) {
  if (trail.empty()) return;
  page.blank();
  page.line("  " + ink.bold("History of that state") + " (clues, not proof)");
  char letter = 'a';
  for (const TrailStep& step : trail) {
    page.hanging(fmt::format("    ({}) {:>9}  {:<3} ", letter++, seconds_text(step.event->time),
                             cut(node_name(input, step.event->node), 12)),
                 step.reason.empty() ? step.text : fmt::format("{}  [{}]", step.text, step.reason));
  }
}

}  // namespace seedbed
