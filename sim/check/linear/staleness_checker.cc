#include "sim/check/linear/staleness_checker.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/entry_fact.h"
#include "sim/check/linear/staleness.h"
#include "sim/check/model/model.h"
#include "sim/check/text.h"

namespace seedbed {

namespace {

constexpr size_t kMaxStalenessFacts = 6;

// Which read was too old, and what it should have seen.
struct StaleRead {
  const Entry* read = nullptr;
  const Entry* found = nullptr;   // wrote what the read returned
  const Entry* missed = nullptr;  // the first write that overwrote that value
};

bool writes(const Entry& entry, const std::string& key) {
  return entry.ok() && entry.operation.key == key && entry.operation.function != kGet &&
         !entry.response.is_mismatch();
}

StaleRead stale_read(const History& history, const KeyStaleness& key, Duration bound) {
  StaleRead stale;
  for (const Entry& entry : history.entries()) {
    if (entry.returned == key.at && entry.operation.function == kGet) stale.read = &entry;
  }
  if (stale.read == nullptr) return stale;
  const std::string value = stale.read->response.output.value_or("");
  for (const Entry& entry : history.entries()) {
    if (!writes(entry, key.key) || entry.invoked > stale.read->returned) continue;
    const std::string& written = entry.operation.argument;
    if (!written.empty() && value.ends_with(written)) stale.found = &entry;
  }
  const EventIndex since = stale.found == nullptr ? EventIndex{} : stale.found->returned;
  for (const Entry& entry : history.entries()) {
    const bool long_ago = entry.returned_at + bound <= stale.read->invoked_at;
    if (!writes(entry, key.key) || entry.invoked < since || !long_ago) continue;
    if (stale.missed == nullptr || entry.returned < stale.missed->returned) stale.missed = &entry;
  }
  return stale;
}

// The last operations on the key that had returned by `key.at`.
std::vector<Fact> last_operations(const History& history, const KeyStaleness& key) {
  std::vector<Fact> facts;
  for (const Entry& entry : history.entries()) {
    const bool before = entry.returned != kNoEvent && entry.returned <= key.at;
    if (entry.operation.key == key.key && before) facts.push_back(entry_fact(entry));
  }
  std::sort(facts.begin(), facts.end(),
            [](const Fact& a, const Fact& b) { return a.event < b.event; });
  if (facts.size() > kMaxStalenessFacts)
    facts.erase(facts.begin(), facts.end() - kMaxStalenessFacts);
  return facts;
}

}  // namespace

void StalenessChecker::judge(const History& history) {
  for (const KeyStaleness& key : staleness_of(history, key_value_model())) {
    evaluated(key.operations);
    if (key.time && *key.time <= bound_) continue;
    if (!key.time && !key.unbounded) continue;  // the staleness is unknown
    const std::string found = key.time ? fmt::format("a value that was {} ms old", *key.time / 1ms)
                                       : std::string("what nobody had written");
    std::vector<Fact> facts;
    Contrast contrast{.actual = found,
                      .expected = fmt::format("one of at most {} ms", bound_ / 1ms)};
    contrast.keys = {key.key};
    const StaleRead stale = stale_read(history, key, bound_);
    if (stale.missed == nullptr) {
      facts = last_operations(history, key);
    } else {
      if (stale.found != nullptr) facts.push_back(entry_fact(*stale.found));
      facts.push_back(entry_fact(*stale.missed));
      facts.push_back(entry_fact(*stale.read));
      contrast.actual = fmt::format("{} {}, {}", to_string(stale.read->operation),
                                    describe(stale.read->operation, stale.read->response), found);
      contrast.expected =
          fmt::format("what {} had left there at {}, or something later",
                      to_string(stale.missed->operation), seconds(stale.missed->returned_at));
    }
    conclude(CheckStatus::kViolation,
             fmt::format("a get of {} found {}; {} ms are allowed", key.key, found, bound_ / 1ms),
             std::move(facts), key.at, std::move(contrast));
  }
}

}  // namespace seedbed
