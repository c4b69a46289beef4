// What the verifier of isolation certificates looks up in a history. Private to
// isolation_verify*.cc, which use nothing of what finds verdicts.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/isolation/proof/isolation_certificate.h"
#include "sim/check/isolation/written_again.h"

namespace seedbed {

using Content = std::vector<ValueId>;
// Said to whoever made the certificate.
struct Refused {
  std::string why;
};
struct TooLarge {};

inline void demand(bool holds, const std::string& why) {
  if (!holds) throw Refused{why};
}

inline bool is_update(const Step& step) {
  return step.kind == StepKind::kWrite || step.kind == StepKind::kAppend;
}

// What a read shows of the writes of other transactions.
struct Observed {
  enum class Kind : uint8_t {
    kOwn,      // of a register: a value that the reader had written
    kInitial,  // the state before any other transaction wrote
    kValue,    // `value`; of a list, its last element that is not the reader's own
  };

  Kind kind = Kind::kInitial;
  ValueId value = kNoValue;
  // Who can have written `value`. Of a register: other transactions that did not fail, and wrote it
  // last. Of a list: its only appender, if there is just one.
  std::vector<uint32_t> sources;
};

// A history, as it can be looked up.
class Facts {
 public:
  explicit Facts(const History& history) : history_(history), happened_(history.size()) {
    if (const std::optional<std::string>& initial = history.convention().initial) {
      initial_ = key(*initial);
    }
    for (uint32_t i = 0; i < history.size(); ++i) index(i);
    for (uint32_t i = 0; i < history.size(); ++i) {
      if (!entry(i).ok()) continue;
      happened_[i] = true;
      for (const Step& step : steps(i)) {
        if (step.kind == StepKind::kRead) note_read(step);
      }
    }
  }

  uint32_t transaction(uint64_t id) const {
    const auto found = by_id_.find(id);
    demand(found != by_id_.end(), fmt::format("there is no operation {}", id));
    return found->second;
  }
  const Entry& entry(uint32_t one) const { return history_.entries()[one]; }
  std::span<const Step> steps(uint32_t one) const { return history_.steps(entry(one)); }
  size_t size() const { return history_.size(); }
  const History& history() const { return history_; }
  // True if the transaction ended ok, or may have been read. One of unknown outcome can always be
  // taken to have happened, after all others.
  bool happened(uint32_t one) const { return happened_[one]; }
  bool is_list(ValueId key) const { return lists_.contains(key); }
  const std::set<ValueId>& lists() const { return lists_; }
  ValueId key(const std::string& text) const {
    return history_.parts().values.find(text).value_or(kNoValue);
  }
  // True if transaction 0 stands for the initial value of the register (written_again.h).
  bool has_beginning(ValueId key) const { return begun_.contains(key); }
  // True if a register with this content may never have been written.
  bool is_initial(const Content& found) const { return found.empty() || found[0] == initial_; }

  // What a read returned: the elements of a list, or the one value of a register.
  Content found(const Step& step) const {
    if (step.found == Found::kValue) return {step.value};
    const auto elements = history_.elements(step);
    return {elements.begin(), elements.end()};
  }
  // The first of the longest reads of a list, which gives the order of its appends.
  Content longest(ValueId key) const {
    const auto read = longest_.find(key);
    return read == longest_.end() ? Content() : found(*read->second);
  }
  // A transaction for each write of the value, in the order of the history; failed ones apart.
  std::span<const uint32_t> writers(ValueId key, ValueId value) const {
    return look_up(writers_, key, value);
  }
  std::span<const uint32_t> failed_writers(ValueId key, ValueId value) const {
    return look_up(failed_writers_, key, value);
  }
  // nullopt: nobody, or several.
  std::optional<uint32_t> writer_of(ValueId key, ValueId value) const {
    const std::span<const uint32_t> all = writers(key, value);
    return all.empty() || all.front() != all.back() ? std::nullopt : std::optional(all.front());
  }
  // What it wrote to the key, in order; only before the step `until`, if that is given.
  Content written(uint32_t one, ValueId key, const Step* until = nullptr) const {
    Content values;
    for (const Step& step : steps(one)) {
      if (&step == until) break;
      if (is_update(step) && step.key == key) values.push_back(step.value);
    }
    return values;
  }

  Observed observed(uint32_t reader, const Step& read) const {
    return is_list(read.key) ? observed_list(reader, read) : observed_register(reader, read);
  }

 private:
  using Writers = std::map<std::pair<ValueId, ValueId>, std::vector<uint32_t>>;

  static std::span<const uint32_t> look_up(const Writers& writers, ValueId key, ValueId value) {
    const auto found = writers.find({key, value});
    return found == writers.end() ? std::span<const uint32_t>() : std::span(found->second);
  }

  void index(uint32_t one) {
    by_id_[entry(one).id] = one;
    Writers& writers = entry(one).outcome() == Outcome::kFail ? failed_writers_ : writers_;
    const bool begins = one == 0 && seedbed::has_beginning(history_);
    for (const Step& step : steps(one)) {
      if (is_update(step)) writers[{step.key, step.value}].push_back(one);
      if (step.kind == StepKind::kAppend || step.found == Found::kCollection) {
        lists_.insert(step.key);
      }
      if (begins) begun_.insert(step.key);
    }
  }

  void note_read(const Step& step) {
    for (const ValueId value : found(step)) {
      for (const uint32_t writer : writers(step.key, value)) happened_[writer] = true;
    }
    if (!is_list(step.key)) return;
    const Step*& longest = longest_.try_emplace(step.key, &step).first->second;
    if (step.elements.count > longest->elements.count) longest = &step;
  }

  Observed observed_list(uint32_t reader, const Step& read) const {
    const std::span<const ValueId> elements = history_.elements(read);
    for (size_t i = elements.size(); i-- > 0;) {
      const std::optional<uint32_t> writer = writer_of(read.key, elements[i]);
      if (writer == reader) continue;
      Observed last{.kind = Observed::Kind::kValue, .value = elements[i]};
      if (writer) last.sources.push_back(*writer);
      return last;
    }
    return {};
  }

  Observed observed_register(uint32_t reader, const Step& read) const {
    if (read.found != Found::kValue) {
      if (!has_beginning(read.key)) return {};
      return {.kind = Observed::Kind::kValue, .value = written(0, read.key).back(), .sources = {0}};
    }
    const Content own = written(reader, read.key, &read);
    if (std::find(own.begin(), own.end(), read.value) != own.end()) {
      return {.kind = Observed::Kind::kOwn};
    }
    Observed seen{.kind = Observed::Kind::kValue, .value = read.value};
    for (const uint32_t writer : writers(read.key, read.value)) {
      const bool again = !seen.sources.empty() && seen.sources.back() == writer;
      if (writer == reader || again || written(writer, read.key).back() != read.value) continue;
      seen.sources.push_back(writer);
    }
    return seen.sources.empty() && read.value == initial_ ? Observed() : seen;
  }

  const History& history_;
  ValueId initial_ = kNoValue;
  std::map<uint64_t, uint32_t> by_id_;
  Writers writers_;
  Writers failed_writers_;
  std::set<ValueId> lists_;
  std::set<ValueId> begun_;
  std::map<ValueId, const Step*> longest_;
  std::vector<bool> happened_;
};

inline size_t count_of(std::span<const ValueId> values, ValueId value) {
  return static_cast<size_t>(std::count(values.begin(), values.end(), value));
}

// True if `values` has fewer copies of some value than `wanted`.
inline bool lacks_some(std::span<const ValueId> values, std::span<const ValueId> wanted) {
  return std::any_of(wanted.begin(), wanted.end(), [&](ValueId value) {
    return count_of(values, value) < count_of(wanted, value);
  });
}

inline bool contains(const Content& values, ValueId value) {
  return std::find(values.begin(), values.end(), value) != values.end();
}

// True if a read of the key by `one` does not end with what `one` had written there.
bool misses_own_write(const Facts& facts, uint32_t one, ValueId key);

// Each throws Refused, or TooLarge. The number of transactions or edges that were looked at.
uint64_t verify_read(const Facts& facts, const IsolationCertificate& certificate);
uint64_t verify_circles(const Facts& facts, const IsolationCertificate& certificate);
uint64_t verify_order(const Facts& facts, const IsolationCertificate& certificate);

}  // namespace seedbed
