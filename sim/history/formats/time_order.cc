#include "sim/history/formats/time_order.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/core/check.h"

namespace seedbed {
namespace {

// An operation with the times that its file gives it; 0 is no time.
struct TimedEntry {
  const Entry* entry = nullptr;
  long double begin = 0;
  long double end = 0;
};

bool has_ended(const Entry& entry) {
  return entry.outcome() != Outcome::kInfo && entry.returned != kNoEvent;
}

// A quick test that nearly every file passes, and that rules out a contradiction.
bool invocation_times_ascend(const HistoryParts& parts) {
  const Entry* previous = nullptr;
  for (const Entry& entry : parts.entries) {
    if (previous != nullptr && entry.invoked_at < previous->invoked_at) return false;
    if (has_ended(entry) && entry.returned_at < entry.invoked_at) return false;
    previous = &entry;
  }
  return true;
}

struct TimedEvent {
  Time time{};
  EventIndex* index = nullptr;
};

}  // namespace

void find_time_contradictions(const HistoryParts& parts, const FractionalTimes& fractional,
                              Findings* findings) {
  if (fractional.empty() && invocation_times_ascend(parts)) return;
  const auto time_at = [&](EventIndex event, Time time) {
    const auto found = fractional.find(event);
    return found != fractional.end() ? found->second : static_cast<long double>(nanoseconds(time));
  };
  std::vector<TimedEntry> by_invocation;
  for (const Entry& entry : parts.entries) {
    if (!has_ended(entry)) continue;
    by_invocation.push_back({.entry = &entry,
                             .begin = time_at(entry.invoked, entry.invoked_at),
                             .end = time_at(entry.returned, entry.returned_at)});
  }
  std::vector<TimedEntry> by_return = by_invocation;
  std::sort(by_return.begin(), by_return.end(), [](const TimedEntry& a, const TimedEntry& b) {
    return a.entry->returned < b.entry->returned;
  });
  const std::string_view unit = findings->places() == Places::kBytes ? "byte" : "line";
  const TimedEntry* latest = nullptr;  // of those that precede `one`: the last to begin, by time
  auto next = by_return.begin();
  for (const TimedEntry& one : by_invocation) {
    for (; next != by_return.end() && precedes(*next->entry, *one.entry); ++next) {
      if (next->begin != 0 && (latest == nullptr || next->begin > latest->begin)) latest = &*next;
    }
    if (latest == nullptr || one.end == 0 || one.end >= latest->begin) continue;
    findings->add(FindingKind::kTimeOrder, one.entry->place,
                  fmt::format("by its time this operation returned before that of {} {} began, and "
                              "the order of the file says the opposite",
                              unit, latest->entry->place));
  }
}

bool times_ascend(const History& history) {
  if (!history.has_times()) return false;
  std::vector<std::pair<EventIndex, Time>> events;
  for (const Entry& entry : history.entries()) {
    events.emplace_back(entry.invoked, entry.invoked_at);
    if (has_ended(entry)) events.emplace_back(entry.returned, entry.returned_at);
  }
  std::sort(events.begin(), events.end());
  return std::is_sorted(events.begin(), events.end(),
                        [](const auto& a, const auto& b) { return a.second < b.second; });
}

History in_time_order(History history) {
  CHECK(history.has_times());
  HistoryParts parts = std::move(history).parts();
  std::vector<TimedEvent> events;
  for (Entry& entry : parts.entries) {
    events.push_back({entry.invoked_at, &entry.invoked});
    if (entry.returned == kNoEvent) continue;
    events.push_back({std::max(entry.invoked_at, entry.returned_at), &entry.returned});
  }
  for (Aside& aside : parts.asides) events.push_back({aside.time, &aside.at});
  std::stable_sort(events.begin(), events.end(), [](const TimedEvent& a, const TimedEvent& b) {
    return std::tie(a.time, *a.index) < std::tie(b.time, *b.index);
  });
  uint64_t count = 0;
  for (const TimedEvent& event : events) *event.index = EventIndex{++count};
  std::sort(parts.entries.begin(), parts.entries.end(),
            [](const Entry& a, const Entry& b) { return a.invoked < b.invoked; });
  std::sort(parts.asides.begin(), parts.asides.end(),
            [](const Aside& a, const Aside& b) { return a.at < b.at; });
  return History(std::move(parts));
}

}  // namespace seedbed
