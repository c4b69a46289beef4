#include "sim/report/explain/excerpt.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/report/scene.h"
#include "sim/report/sections.h"
#include "sim/report/witness.h"

namespace seedbed {
namespace {

constexpr size_t kMaxTurningEvents = 8;
constexpr size_t kCausesOfAFact = 4;
constexpr size_t kCausesOfTheMistake = 8;
constexpr size_t kConsequences = 5;
constexpr size_t kStepsAroundACrash = 4;
constexpr size_t kStepsBeforeTheMistake = 8;
constexpr size_t kMaxTopicalEvents = 26;

bool is_fault_event(const StoredEvent& event) {
  return event.kind == EventKind::kFaultBegin || event.kind == EventKind::kFaultEnd ||
         event.kind == EventKind::kFault || event.kind == EventKind::kCrash;
}

void sort_unique(StoryEvents& events) {
  std::sort(events.begin(), events.end(),
            [](const StoredEvent* a, const StoredEvent* b) { return a->index < b->index; });
  events.erase(std::unique(events.begin(), events.end()), events.end());
}

class ExcerptChooser {
 public:
  ExcerptChooser(const Narration& story, const FailingRun& run, const FailureAnalysis& explanation)
      : story_(story), run_(run), explanation_(explanation), check_(deciding_check(run.result)) {
    for (const StoredEvent& event : story.events()) {
      if (event.time <= run.failure_time && event.kind != EventKind::kEnd) all_.push_back(&event);
    }
  }

  Excerpt choose() {
    if (all_.empty()) return {};
    add_facts();
    find_causal_past();
    add_turning_point();
    add_faults();
    add_topical();
    // Where the failure has a subject, most other steps of the server are about something else.
    if (const StoredEvent* mistake = excerpt_.mistake) {
      add_steps(mistake->node, mistake->index, excerpt_.topics.empty() ? kStepsBeforeTheMistake : 2,
                /*backwards=*/true);
    }
    sort_unique(excerpt_.events);
    drop_needless_events();
    return std::move(excerpt_);
  }

 private:
  void add(const StoredEvent* event) {
    if (event != nullptr) excerpt_.events.push_back(event);
  }

  void add_with_causes(const StoredEvent* event, size_t causes) {
    for (size_t i = 0; event != nullptr && i <= causes; ++i) {
      add(event);
      event = story_.cause_of(*event);
    }
  }

  void add_facts() {
    const bool stands_still = run_.result.verdict == Verdict::kLiveness;
    const StoredEvent* decided = stands_still ? nullptr : all_.back();
    if (check_ != nullptr) {
      for (const Fact& fact : check_->facts) {
        const StoredEvent* event = story_.find(fact.event);
        if (event == nullptr || event->kind == EventKind::kEnd) continue;
        excerpt_.facts.push_back(event);
        add_with_causes(event, stands_still ? 0 : kCausesOfAFact);
        if (!stands_still) decided = event;
      }
      const auto& named = check_->contrast.decided;
      const StoredEvent* event = named ? story_.find(named->event) : nullptr;
      if (event != nullptr && event->kind != EventKind::kEnd) decided = event;
    }
    if (decided == nullptr) return;
    add(decided);
    // A client only says what it was told.
    const StoryEvents answers = answers_behind(story_.events(), decided->index);
    excerpt_.mistake = answers.empty() ? decided : answers.front();
    add_with_causes(excerpt_.mistake, kCausesOfTheMistake);
  }

  // Happens-before, and the faults and lost messages that kept something from happening. Where
  // work is left undone, any node may be the reason.
  void find_causal_past() {
    std::map<NodeId, EventIndex> known_until;
    const auto reach = [&](const StoredEvent* event) {
      if (event != nullptr)
        known_until[event->node] = std::max(known_until[event->node], event->index);
    };
    for (const StoredEvent* event : excerpt_.events) reach(event);
    const bool is_everything = run_.failure_time == run_.result.end;
    for (size_t i = all_.size(); i-- > 0;) {
      const StoredEvent& event = *all_[i];
      const bool is_missed =
          event.kind == EventKind::kDrop && event.index < known_until[event.peer];
      if (event.index <= known_until[event.node]) reach(story_.send_of(event));
      if (is_everything || is_missed || is_fault_event(event) ||
          event.index <= known_until[event.node])
        excerpt_.causal_past.insert(event.index);
    }
  }

  bool is_in_past(const StoredEvent* event) const {
    return excerpt_.causal_past.contains(event->index);
  }

  void add_turning_point() {
    if (!explanation_.likelihood || !explanation_.likelihood->has_rise()) return;
    const auto& rise = explanation_.likelihood->rise();
    StoryEvents& turning = excerpt_.turning;
    for (const StoredEvent* event : all_) {
      const int64_t time = nanoseconds(event->time);
      if (time >= rise.before().time_ns() && time < rise.after().time_ns() && is_in_past(event))
        turning.push_back(event);
    }
    // A timer or a step of the disk may be all that happens there. The next event shows its effect.
    for (const StoredEvent* event : all_) {
      if (!turning.empty()) break;
      if (nanoseconds(event->time) >= rise.after().time_ns() && is_in_past(event))
        turning.push_back(event);
    }
    const auto rank = [&](const StoredEvent* event) {
      const bool is_chosen = std::count(excerpt_.events.begin(), excerpt_.events.end(), event) > 0;
      return std::pair(is_fault_event(*event), is_chosen || event->kind == EventKind::kDrop);
    };
    std::stable_sort(turning.begin(), turning.end(),
                     [&](const StoredEvent* a, const StoredEvent* b) { return rank(a) > rank(b); });
    turning.resize(std::min(turning.size(), kMaxTurningEvents));
    sort_unique(turning);
    for (const StoredEvent* event : turning) add(event);
    if (!turning.empty()) add_consequences(turning);
  }

  void add_consequences(const StoryEvents& causes) {
    std::set<EventIndex> descendants;
    for (const StoredEvent* cause : causes) descendants.insert(cause->index);
    std::set<std::string> said;
    for (const StoredEvent* event : all_) {
      if (said.size() == kConsequences) return;
      if (!descendants.contains(event->cause) || !descendants.insert(event->index).second) continue;
      if (is_in_past(event) && is_news(*event, said)) add(event);
    }
  }

  // False for a repetition, and for the same message to or from another node.
  bool is_news(const StoredEvent& event, std::set<std::string>& said) const {
    const std::string body = story_.body(event);
    if (event.kind == EventKind::kClock) return false;
    if (event.kind == EventKind::kDurable && body.empty()) return false;
    const std::string key = std::string(to_string(event.kind)) + std::string(event.name) + body;
    return said.insert(body.empty() ? story_.sentence(event) : key).second;
  }

  // The next or the last `count` steps of the node, from that event on.
  void add_steps(NodeId node, EventIndex from, size_t count, bool backwards) {
    std::set<std::string> said;
    for (size_t i = 0; i < all_.size() && said.size() < count; ++i) {
      const StoredEvent* event = all_[backwards ? all_.size() - 1 - i : i];
      const bool is_beyond = backwards ? event->index < from : event->index > from;
      const bool is_step = event->kind != EventKind::kDrop && !is_fault_event(*event);
      if (is_beyond && event->node == node && is_step && is_news(*event, said)) add(event);
    }
  }

  const StoredEvent* first_after(EventIndex index, EventKind kind, auto matches) const {
    const auto found = std::find_if(all_.begin(), all_.end(), [&](const StoredEvent* event) {
      return event->index > index && event->kind == kind && matches(*event);
    });
    return found == all_.end() ? nullptr : *found;
  }

  void add_faults() {
    if (!explanation_.faults) return;
    for (const uint32_t position : explanation_.faults->cause()) {
      const StoredEvent* event = story_.find(run_.faults[position].event);
      if (event == nullptr) continue;
      const auto has_same_id = [&](const StoredEvent& other) { return other.id == event->id; };
      add(event);
      if (event->kind == EventKind::kSend) {
        for (const StoredEvent* fate : all_) {
          if (story_.send_of(*fate) != event) continue;
          add(fate);
          if (fate->kind == EventKind::kReceive) add_consequences({fate});
        }
      } else if (event->kind == EventKind::kFaultBegin) {
        add(first_after(event->index, EventKind::kFaultEnd, has_same_id));
        add_crash(first_after(event->index, EventKind::kCrash, [&](const StoredEvent& crash) {
          return crash.time == event->time && crash.node == event->node;
        }));
      }
    }
  }

  void add_crash(const StoredEvent* crash) {
    if (crash == nullptr) return;
    add(crash);
    add_steps(crash->node, crash->index, kStepsAroundACrash, /*backwards=*/true);
    const StoredEvent* start = first_after(crash->index, EventKind::kStart, [&](const auto& event) {
      return event.node == crash->node;
    });
    if (start == nullptr) return;
    add(start);
    add_steps(crash->node, start->index, kStepsAroundACrash, /*backwards=*/false);
  }

  // For each name in the words of the failure, the events that mention it; the rarest name first.
  std::vector<StoryEvents> events_by_topic() {
    std::string words = run_.result.reason;
    if (check_ != nullptr) words += " " + check_->contrast.actual + " " + check_->contrast.expected;
    const std::vector<std::string> names = topics_of(words, story_.names());
    const std::set<std::string> topics(names.begin(), names.end());
    std::map<std::string, StoryEvents> mentioned;
    for (const StoredEvent* event : all_) {
      const std::string body = story_.body(*event);
      for (const std::string& topic : topics) {
        if (mentions(body, topic)) mentioned[topic].push_back(event);
      }
    }
    std::vector<StoryEvents> lists;
    for (auto& [topic, events] : mentioned) {
      excerpt_.topics.push_back(topic);
      lists.push_back(std::move(events));
    }
    std::stable_sort(lists.begin(), lists.end(),
                     [](const auto& a, const auto& b) { return a.size() < b.size(); });
    return lists;
  }

  // Of a long list, the events nearest to the mistake and to the point of no return.
  void add_topical() {
    std::vector<int64_t> centres;
    if (excerpt_.mistake != nullptr) centres.push_back(position(excerpt_.mistake));
    if (!excerpt_.turning.empty()) centres.push_back(position(excerpt_.turning.front()));
    if (centres.empty()) centres.push_back(position(all_.back()));
    const auto distance = [&](const StoredEvent* event) {
      int64_t least = position(all_.back());
      for (const int64_t centre : centres) {
        const int64_t before = centre - position(event);
        least = std::min(least, before >= 0 ? before : -3 * before);
      }
      return least;
    };
    size_t room = kMaxTopicalEvents;
    for (const StoryEvents& list : events_by_topic()) {
      std::set<std::string> said;
      StoryEvents news;
      for (const StoredEvent* event : list) {
        // A send is shown by its arrival or its loss.
        const bool repeats = !said.insert(story_.sentence(*event)).second && !is_in_excerpt(event);
        if (event->kind != EventKind::kSend && !repeats) news.push_back(event);
      }
      std::stable_sort(news.begin(), news.end(), [&](const StoredEvent* a, const StoredEvent* b) {
        return distance(a) < distance(b);
      });
      news.resize(std::min(news.size(), std::min(room, kMaxTopicalEvents * 2 / 3)));
      for (const StoredEvent* event : news) {
        if (!is_in_excerpt(event)) --room;
        add(event);
      }
    }
  }

  static int64_t position(const StoredEvent* event) {
    return static_cast<int64_t>(number(event->index));
  }
  bool is_in_excerpt(const StoredEvent* event) const {
    return std::count(excerpt_.events.begin(), excerpt_.events.end(), event) > 0;
  }

  // A send says nothing new if its arrival or loss is the next line, unless something marks it.
  // A probe that the diagram leaves out stays only if the check cites it.
  void drop_needless_events() {
    StoryEvents kept;
    const StoryEvents& events = excerpt_.events;
    for (size_t i = 0; i < events.size(); ++i) {
      const StoredEvent* event = events[i];
      const bool is_implied = i + 1 < events.size() && story_.send_of(*events[i + 1]) == event;
      const bool is_marked =
          story_.line(*event).ends_with(']') || std::ranges::count(excerpt_.turning, event) > 0;
      const bool is_fact =
          event == excerpt_.mistake || std::ranges::count(excerpt_.facts, event) > 0;
      if (is_fact || (story_.is_drawn(*event) && (!is_implied || is_marked))) kept.push_back(event);
    }
    excerpt_.events = std::move(kept);
  }

  const Narration& story_;
  const FailingRun& run_;
  const FailureAnalysis& explanation_;
  const CheckResult* check_;
  StoryEvents all_;  // up to the failure
  Excerpt excerpt_;
};

}  // namespace

Excerpt choose_excerpt(const Narration& story, const FailingRun& run,
                       const FailureAnalysis& explanation) {
  return ExcerptChooser(story, run, explanation).choose();
}

}  // namespace seedbed
