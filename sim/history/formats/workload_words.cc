#include "sim/history/formats/workload_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "sim/history/formats/bad_input.h"
#include "sim/history/formats/jepsen/edn_parser.h"

namespace seedbed {
namespace {

std::span<const ValueId> elements_of(const HistoryParts& parts, const Entry& entry) {
  return std::span(parts.elements).subspan(entry.elements.first, entry.elements.count);
}

bool is_collection(std::string_view text) {
  return !text.empty() && std::string_view("[({#").find(text.front()) != std::string_view::npos;
}

// Whether the history consists of writes of single values and reads of collections.
bool writes_and_collects(const HistoryParts& parts) {
  bool writes = false;
  bool reads = false;
  for (const Entry& entry : parts.entries) {
    const Operation& operation = entry.operation;
    if (operation.function == kWrite) {
      if (is_collection(operation.argument)) return false;
      writes = true;
    } else if (operation.function != kRead || (entry.ok() && entry.response.output)) {
      return false;  // a read that found a single value
    }
    reads = reads || entry.found_collection;
  }
  return writes && reads;
}

// --- comments ---

// The initial rows of one key: never written, but returned by every read.
class FirstRows {
 public:
  void read(const std::vector<std::string_view>& found) {
    const std::set<std::string_view> now(found.begin(), found.end());
    if (!std::exchange(read_, true)) {
      rows_ = now;
      return;
    }
    std::erase_if(rows_, [&](std::string_view row) { return now.count(row) == 0; });
  }
  void write(const std::string& row) { rows_.erase(row); }
  const std::set<std::string_view>& rows() const { return rows_; }

 private:
  std::set<std::string_view> rows_;
  bool read_ = false;
};

}  // namespace

std::optional<std::string> open_comments(HistoryParts* parts) {
  if (!writes_and_collects(*parts)) return std::nullopt;
  std::map<std::string_view, FirstRows> first;
  for (const Entry& entry : parts->entries) {
    if (!entry.found_collection) continue;
    std::vector<std::string_view> found;
    for (const ValueId row : elements_of(*parts, entry)) found.push_back(parts->values.text(row));
    first[entry.operation.key].read(found);
  }
  for (const Entry& entry : parts->entries) {
    if (entry.operation.function == kWrite) {
      first[entry.operation.key].write(entry.operation.argument);
    }
  }
  size_t rows = 0;
  for (const auto& [key, known] : first) rows += known.rows().size();
  std::vector<ValueId> elements;
  for (Entry& entry : parts->entries) {
    const auto& known = first[entry.operation.key].rows();
    const auto begin = static_cast<uint32_t>(elements.size());
    for (const ValueId row : elements_of(*parts, entry)) {
      if (known.count(parts->values.text(row)) == 0) elements.push_back(row);
    }
    entry.elements = {.first = begin, .count = static_cast<uint32_t>(elements.size()) - begin};
    if (entry.operation.function == kWrite) entry.operation.function = kAdd;
  }
  parts->elements = std::move(elements);
  std::string note = "a write adds a row, and a read finds all of them";
  if (rows > 0) {
    note += fmt::format("; {} that nobody wrote and every read found {} there at first", rows,
                        rows == 1 ? "was" : "were");
  }
  return note;
}

// --- sequential ---

namespace {

// The result of a read of k: whether each subkey was present, last subkey first.
struct Subkeys {
  std::string key;
  std::vector<bool> there;
};

// [k ["k_1" nil]]
std::optional<Subkeys> subkeys_in(const HistoryParts& parts, const Entry& entry) {
  const auto found = elements_of(parts, entry);
  if (found.size() != 2) return std::nullopt;
  Subkeys subkeys{.key = std::string(parts.values.text(found[0]))};
  const std::string list(parts.values.text(found[1]));
  if (!list.starts_with('[')) return std::nullopt;
  Form form;
  try {
    EdnParser parser(list, Notation::kEdn);
    if (!parser.next(&form)) return std::nullopt;
  } catch (const BadInput&) {
    return std::nullopt;
  }
  size_t left = form.root().size();
  for (const Datum& part : form.root()) {
    --left;
    const bool named = part.is_name() && part.text() == subkeys.key + "_" + std::to_string(left);
    if (!named && !part.is_nil()) return std::nullopt;
    subkeys.there.push_back(named);
  }
  return subkeys;
}

// Splits each operation into the steps that its process performed in sequence.
class Apart {
 public:
  explicit Apart(HistoryParts* parts) : parts_(*parts) {}

  void add(const Entry& whole, const std::string& key, size_t number, Response response) {
    Entry& piece = entries_.emplace_back(whole);
    piece.id = entries_.size();
    piece.operation.key = key + "_" + std::to_string(number);
    piece.operation.argument = whole.operation.function == kWrite ? key : "";
    piece.response = std::move(response);
    piece.elements = {};
    piece.found_collection = false;
    piece.invoked = EventIndex{entries_.size()};
    piece.returned = kNoEvent;
  }
  void finish() {
    parts_.entries = std::move(entries_);
    parts_.order = Order::kSessions;
    parts_.convention.nil_read = Convention::NilRead::kNothing;
  }

 private:
  HistoryParts& parts_;
  std::vector<Entry> entries_;
};

}  // namespace

std::optional<std::string> open_subkeys(HistoryParts* parts) {
  if (!writes_and_collects(*parts)) return std::nullopt;
  std::map<uint64_t, Subkeys> reads;
  size_t most = 0;
  for (const Entry& entry : parts->entries) {
    if (!entry.operation.key.empty()) return std::nullopt;
    if (!entry.found_collection) continue;
    std::optional<Subkeys> subkeys = subkeys_in(*parts, entry);
    if (!subkeys) return std::nullopt;
    most = std::max(most, subkeys->there.size());
    reads.emplace(entry.id, std::move(*subkeys));
  }
  Apart apart(parts);
  for (const Entry& entry : parts->entries) {
    if (entry.operation.function == kWrite) {
      for (size_t i = 0; i < most; ++i) {
        apart.add(entry, entry.operation.argument, i, entry.response);
      }
    } else if (const auto read = reads.find(entry.id); read != reads.end()) {
      const auto& [key, there] = read->second;
      for (size_t i = 0; i < there.size(); ++i) {
        apart.add(entry, key, there.size() - 1 - i,
                  there[i] ? Response::found(key) : Response::absent());
      }
    }
  }
  apart.finish();
  return fmt::format(
      "a write of k writes {} keys one after the other, and a read looks for them in turn, the "
      "last "
      "first",
      most);
}

// --- long-fork ---

namespace {

// Shifts all event indices by `events`, to make room at the start.
void make_room(HistoryParts* parts, uint64_t events) {
  for (Entry& entry : parts->entries) {
    entry.invoked = EventIndex{number(entry.invoked) + events};
    if (entry.returned != kNoEvent) entry.returned = EventIndex{number(entry.returned) + events};
  }
  for (Aside& aside : parts->asides) aside.at = EventIndex{number(aside.at) + events};
}

}  // namespace

std::optional<std::string> add_unseen_writers(HistoryParts* parts) {
  if (parts->order != Order::kRealTime) return std::nullopt;
  std::set<std::pair<ValueId, ValueId>> found;
  for (const Step& step : parts->steps) {
    if (step.kind != StepKind::kRead || step.found == Found::kCollection) return std::nullopt;
    if (step.found != Found::kValue) continue;
    if (parts->values.text(step.value) != parts->convention.initial) {
      found.emplace(step.key, step.value);
    }
  }
  if (found.empty()) return std::nullopt;
  uint64_t id = 0;
  make_room(parts, found.size());
  for (const Entry& entry : parts->entries) id = std::max(id, entry.id);
  std::vector<Entry> writers;
  for (const auto& [key, value] : found) {
    Entry& writer = writers.emplace_back();
    writer.id = ++id;
    writer.invoked = EventIndex{writers.size()};
    writer.client = NodeId{~static_cast<uint32_t>(parts->entries.size() + writers.size())};
    writer.operation.function = kTransaction;
    writer.response = Response::info("the file does not have it");
    writer.steps = {.first = static_cast<uint32_t>(parts->steps.size()), .count = 1};
    parts->steps.push_back({.kind = StepKind::kWrite, .key = key, .value = value});
  }
  parts->entries.insert(parts->entries.begin(), writers.begin(), writers.end());
  return fmt::format(
      "the file has only reads: each of {} values was written by a transaction that it lacks",
      writers.size());
}

}  // namespace seedbed
