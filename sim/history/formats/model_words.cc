#include "sim/history/formats/model_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "sim/history/formats/bank_words.h"
#include "sim/history/formats/workload_words.h"

namespace seedbed {
namespace {

using Functions = std::set<std::string_view>;

Functions functions_in(const HistoryParts& parts) {
  Functions functions;
  for (const Entry& entry : parts.entries) functions.insert(entry.operation.function);
  return functions;
}

bool all_in(const Functions& functions, const Functions& known) {
  return std::includes(known.begin(), known.end(), functions.begin(), functions.end());
}

// --- Mutexes ---

void rename_locks(HistoryParts* parts) {
  for (Entry& entry : parts->entries) {
    entry.operation.function = entry.operation.function == kLock     ? kAcquire
                               : entry.operation.function == kUnlock ? kRelease
                                                                     : entry.operation.function;
  }
}

// --- Drains ---

// A drain of unknown outcome may have removed all remaining values. This caps the dequeues added.
constexpr size_t kMostUnknownTakes = 100'000;

// Splits drains into dequeues, renumbering all events to make room. The dequeues are sequential if
// no other operation begins or ends during the drain. Otherwise each spans the whole drain, because
// their times are unknown.
class Drains {
 public:
  explicit Drains(HistoryParts parts) : parts_(std::move(parts)) {
    for (const Entry& entry : parts_.entries) next_id_ = std::max(next_id_, entry.id + 1);
    count_left();
    collect_points();
  }

  HistoryParts apart() {
    std::vector<Entry> old = std::exchange(parts_.entries, {});
    std::vector<Range> pieces(old.size());
    for (size_t i = 0; i < points_.size(); ++i) {
      const Point& point = points_[i];
      if (point.what == What::kAside) {
        parts_.asides[point.number].at = tick();
      } else if (point.what == What::kReturn) {
        end(pieces[point.number]);
      } else {
        const bool alone = i + 1 < points_.size() && points_[i + 1].what == What::kReturn &&
                           points_[i + 1].number == point.number;
        pieces[point.number] = begin(std::move(old[point.number]), alone);
        if (alone) ++i;
      }
    }
    return std::move(parts_);
  }

 private:
  enum class What : uint8_t { kCall, kAside, kReturn };
  struct Point {
    EventIndex at{};
    What what{};
    uint32_t number = 0;  // index of the entry or aside
  };

  EventIndex tick() { return EventIndex{++event_}; }

  // Counts, per key, the values that are not known to have been dequeued.
  void count_left() {
    for (const Entry& entry : parts_.entries) {
      int64_t& left = left_[entry.operation.key];
      const bool drains = entry.operation.function == kDrain;
      if (entry.operation.function == kEnqueue && entry.outcome() != Outcome::kFail) ++left;
      if (entry.ok() && entry.found_collection) left -= entry.elements.count;
      if (entry.ok() && entry.response.output && !drains) --left;
    }
  }

  void collect_points() {
    for (uint32_t i = 0; i < parts_.entries.size(); ++i) {
      const Entry& entry = parts_.entries[i];
      points_.push_back({entry.invoked, What::kCall, i});
      if (entry.returned != kNoEvent) points_.push_back({entry.returned, What::kReturn, i});
    }
    for (uint32_t i = 0; i < parts_.asides.size(); ++i) {
      points_.push_back({parts_.asides[i].at, What::kAside, i});
    }
    std::stable_sort(points_.begin(), points_.end(), [](const Point& a, const Point& b) {
      return a.at != b.at ? a.at < b.at : a.what < b.what;
    });
  }

  // Adds the entries that replace `entry`. With `alone`, each also returns before the next begins.
  Range begin(Entry entry, bool alone) {
    const auto first = static_cast<uint32_t>(parts_.entries.size());
    std::vector<Response> answers = {entry.response};
    if (entry.operation.function == kDrain) {
      answers = answers_of(entry);
      entry.operation.function = kDequeue;
      entry.found_collection = false;
      entry.elements = {};
    }
    for (const Response& answer : answers) {
      Entry& piece = parts_.entries.emplace_back(entry);
      if (answers.size() > 1) piece.id = next_id_++;
      piece.response = answer;
      piece.invoked = tick();
      if (alone) piece.returned = tick();
    }
    return {.first = first, .count = static_cast<uint32_t>(answers.size())};
  }

  void end(const Range& pieces) {
    for (uint32_t i = 0; i < pieces.count; ++i) parts_.entries[pieces.first + i].returned = tick();
  }

  std::vector<Response> answers_of(const Entry& drain) {
    std::vector<Response> answers;
    if (drain.ok() && drain.found_collection) {
      for (uint32_t i = 0; i < drain.elements.count; ++i) {
        const ValueId value = parts_.elements[drain.elements.first + i];
        answers.push_back(Response::found(std::string(parts_.values.text(value))));
      }
      answers.push_back(Response::absent());
      return answers;
    }
    if (drain.outcome() == Outcome::kFail) return {drain.response};
    const auto left = static_cast<size_t>(std::max<int64_t>(left_[drain.operation.key], 1));
    const size_t takes = std::min(left, std::max<size_t>(kMostUnknownTakes - unknown_takes_, 1));
    unknown_takes_ = std::min(unknown_takes_ + takes, kMostUnknownTakes);
    answers.assign(takes,
                   drain.ok() ? Response::info("nobody knows what was drained") : drain.response);
    return answers;
  }

  HistoryParts parts_;
  std::vector<Point> points_;
  std::map<std::string, int64_t> left_;
  size_t unknown_takes_ = 0;
  uint64_t event_ = 0;
  uint64_t next_id_ = 1;
};

}  // namespace

ModelWords in_model_words(History history) {
  const Functions functions = functions_in(history.parts());
  const auto has = [&](std::string_view name) { return functions.count(name) > 0; };
  if (functions.empty()) return {.history = std::move(history)};
  const bool ours = history.parts().format.empty();
  ModelWords words;
  HistoryParts parts = std::move(history).parts();
  const auto note = [&](const std::optional<std::string>& one) {
    if (one && !one->empty()) words.notes.push_back(*one);
    return one.has_value();
  };
  if (all_in(functions, {kAcquire, kLock, kRelease, kUnlock})) {
    if (has(kLock) || has(kUnlock)) {
      rename_locks(&parts);
      note("lock is acquire, unlock is release");
    }
  } else if (has(kDrain) && all_in(functions, {kDequeue, kDrain, kEnqueue})) {
    parts = Drains(std::move(parts)).apart();
    note("a drain is a dequeue for each value, and one that found nothing");
  } else if (ours) {
    // Seedbed's own clients already use the models' operation names.
  } else if (speaks_of_accounts(parts)) {
    note(open_bank(&parts));
  } else if (all_in(functions, {kRead, kWrite})) {
    if (!note(open_subkeys(&parts))) note(open_comments(&parts));
  } else if (all_in(functions, {kTransaction})) {
    note(add_unseen_writers(&parts));
  }
  words.history = History(std::move(parts));
  return words;
}

}  // namespace seedbed
