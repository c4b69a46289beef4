#include "sim/check/isolation/isolation_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

namespace seedbed {
namespace {

class Teller {
 public:
  Teller(const History& history, const Versions& versions)
      : history_(history), versions_(versions) {}

  std::string key(uint32_t number) const {
    return std::string(history_.text(versions_.keys()[number].name));
  }
  std::string value(ValueId value) const {
    return value == kNoValue ? "nothing" : std::string(history_.text(value));
  }

  const Step& step(uint32_t number) const { return history_.parts().steps[number]; }
  // What a read returned: "5", "[1 2]" or "nothing". A long list is shown by its end.
  std::string result(const Step& read) const {
    if (read.found != Found::kCollection) {
      return value(read.found == Found::kValue ? read.value : kNoValue);
    }
    constexpr size_t kMostElements = 6;
    const std::span<const ValueId> all = history_.elements(read);
    std::string text = all.size() > kMostElements ? "..." : "";
    for (const ValueId element : all.last(std::min(all.size(), kMostElements))) {
      text += (text.empty() ? "" : " ") + value(element);
    }
    return all.empty() ? "nothing" : '[' + text + ']';
  }
  // The last step before step `number` on the same key, in the same transaction, that is a read if
  // `reads`, and else a write. There must be one.
  const Step& previous(uint32_t number, bool reads) const {
    const ValueId key = step(number).key;
    const auto fits = [&](const Step& one) {
      const bool writes = one.kind == StepKind::kWrite || one.kind == StepKind::kAppend;
      return one.key == key && (reads ? one.kind == StepKind::kRead : writes);
    };
    do {
      --number;
    } while (!fits(step(number)));
    return step(number);
  }
  bool is_list(uint32_t key) const { return versions_.keys()[key].list; }
  // How often the read of `anomaly` has its element, and how often that was appended.
  std::pair<size_t, size_t> copies(const Versions::Anomaly& anomaly) const {
    const auto found = history_.elements(step(anomaly.step));
    const auto writes = versions_.writes(versions_.keys()[anomaly.key]);
    return {std::count(found.begin(), found.end(), anomaly.value),
            std::count_if(writes.begin(), writes.end(), [&](const Versions::Write& write) {
              return write.value == anomaly.value;
            })};
  }

  // Why the transaction came before the next one; they are called so.
  std::string tie(const Circle::Step& step, uint32_t next, const std::string& name,
                  const std::string& next_name) const {
    switch (step.edge.kind) {
      case EdgeKind::kWrite: return write_tie(step, next, name, next_name);
      case EdgeKind::kRead: return read_tie(step, next, name, next_name);
      case EdgeKind::kAnti:
      case EdgeKind::kOn: return anti_tie(step, next, name, next_name);
      case EdgeKind::kSession:
        return fmt::format("c{} asked for {} before {}", number(history_.entries()[next].client),
                           name, next_name);
      case EdgeKind::kTime: break;
    }
    return fmt::format("{} had returned before {} began", name, next_name);
  }

 private:
  // What a transaction wrote to the key: its first write, or its last.
  std::string written(uint32_t key, uint32_t transaction, bool first) const {
    const Versions::Write* found = nullptr;
    for (const Versions::Write& write : versions_.writes(versions_.keys()[key])) {
      if (write.writer != transaction) continue;
      if (found == nullptr || (write.step < found->step) == first) found = &write;
    }
    return found == nullptr ? "" : value(found->value);
  }
  // What `reader` found in the key that `writer` wrote.
  std::string found_from(uint32_t key, uint32_t reader, uint32_t writer) const {
    for (const Versions::Read& read : versions_.reads(versions_.keys()[key])) {
      if (read.reader != reader || read.found == Versions::kInitial) continue;
      const Versions::Write& write = versions_.writes()[read.found];
      if (write.writer == writer) return value(write.value);
    }
    return written(key, writer, false);  // an open read finds a final write
  }
  // What `reader` found in a register before `writer` wrote it. Of several reads, the one that
  // shows it best: of the initial state, then of the oldest version, then not of `writer`.
  std::string found_before(uint32_t key, uint32_t reader, uint32_t writer) const {
    const Versions::Read* best = nullptr;
    const auto rank = [&](const Versions::Read& read) {
      if (read.found == Versions::kInitial) return std::pair(0, uint64_t{0});
      const uint32_t source = versions_.writes()[read.found].writer;
      return std::pair(source == writer ? 2 : 1,
                       versions_.stored_as(source).value_or(Versions::kNever));
    };
    for (const Versions::Read& read : versions_.reads(versions_.keys()[key])) {
      if (read.reader == reader && (best == nullptr || rank(read) < rank(*best))) best = &read;
    }
    if (best != nullptr) return result(step(best->step));
    for (const Versions::OpenRead& read : versions_.open_reads()) {
      if (read.reader == reader && read.key == key) return result(step(read.step));
    }
    return "";
  }
  // The first append of `writer` to the key that the shortest read of `reader` lacks.
  std::string missed(uint32_t key, uint32_t reader, uint32_t writer) const {
    const Versions::Key& held = versions_.keys()[key];
    uint32_t seen = held.ordered;
    for (const Versions::Read& read : versions_.reads(held)) {
      if (read.reader != reader) continue;
      seen = std::min(seen, read.found == Versions::kInitial ? 0 : versions_.place(read.found) + 1);
    }
    for (const uint32_t place : versions_.order(held).subspan(seen)) {
      const Versions::Write& write = versions_.writes()[place];
      if (write.writer == writer && !write.unclear) return value(write.value);
    }
    return written(key, writer, true);
  }

  // Names two appends that are in the order of the edge.
  std::string append_tie(uint32_t number, uint32_t first, uint32_t second, const std::string& name,
                         const std::string& next_name) const {
    const Versions::Key& held = versions_.keys()[number];
    const std::span<const uint32_t> order = versions_.order(held);
    const Versions::Write* mine = nullptr;
    for (uint32_t i = 0; i < order.size(); ++i) {
      const Versions::Write& write = versions_.writes()[order[i]];
      if (write.writer == first && i < held.ordered) mine = &write;
      if (write.writer != second || write.unclear || mine == nullptr) continue;
      if (i < held.ordered) {
        return fmt::format("in {} the {} of {} comes before the {} of {}", key(number),
                           value(mine->value), name, value(write.value), next_name);
      }
      return fmt::format("{} was read with the {} of {}, and without the {} of {}", key(number),
                         value(mine->value), name, value(write.value), next_name);
    }
    return fmt::format("{} appended {} to {} before {} appended {}", name,
                       written(number, first, false), key(number), next_name,
                       written(number, second, true));
  }

  std::string write_tie(const Circle::Step& step, uint32_t next, const std::string& name,
                        const std::string& next_name) const {
    if (is_list(step.edge.key)) {
      return append_tie(step.edge.key, step.transaction, next, name, next_name);
    }
    const std::string key = this->key(step.edge.key);
    const std::string mine = written(step.edge.key, step.transaction, false);
    const std::string its = written(step.edge.key, next, true);
    const auto version = versions_.stored_as(step.transaction);
    const auto later = versions_.stored_as(next);
    const std::string why =
        version && later ? fmt::format(" (versions {} and {})", *version, *later) : "";
    return fmt::format("{} wrote {}={} before {} wrote {}{}", name, key, mine, next_name, its, why);
  }

  std::string read_tie(const Circle::Step& step, uint32_t next, const std::string& name,
                       const std::string& next_name) const {
    const std::string key = this->key(step.edge.key);
    const std::string what = found_from(step.edge.key, next, step.transaction);
    if (is_list(step.edge.key)) {
      return fmt::format("{} found the {} that {} appended to {}", next_name, what, name, key);
    }
    return fmt::format("{} read {}={}, which {} wrote", next_name, key, what, name);
  }

  std::string anti_tie(const Circle::Step& step, uint32_t next, const std::string& name,
                       const std::string& next_name) const {
    const std::string key = this->key(step.edge.key);
    if (is_list(step.edge.key)) {
      return fmt::format("{} did not find the {} that {} appended to {}", name,
                         missed(step.edge.key, step.transaction, next), next_name, key);
    }
    return fmt::format("{} read {}={} before {} wrote {}", name, key,
                       found_before(step.edge.key, step.transaction, next), next_name,
                       written(step.edge.key, next, true));
  }

  const History& history_;
  const Versions& versions_;
};

std::string times_text(size_t count) {
  return count == 1 ? "once" : count == 2 ? "twice" : fmt::format("{} times", count);
}

std::string incompatible_sentence(const Teller& teller, const Versions::Anomaly& anomaly) {
  const std::string key = teller.key(anomaly.key);
  const bool alone = anomaly.one == anomaly.other;
  if (anomaly.step == Versions::kUnknown) {
    return alone ? fmt::format("T1 read {} twice, and neither list begins with the other", key)
                 : fmt::format("T1 and T2 read {}, and neither list begins with the other", key);
  }
  return fmt::format(
      "T1 appended {0} and then {1} to {2}, but {3} found that {1} without that {0} "
      "before it",
      teller.value(teller.previous(anomaly.step, false).value), teller.value(anomaly.value), key,
      alone ? "T1" : "T2");
}

std::string own_write_sentence(const Teller& teller, const Versions::Anomaly& anomaly) {
  const std::string key = teller.key(anomaly.key);
  const std::string found = teller.result(teller.step(anomaly.step));
  if (!teller.is_list(anomaly.key)) {
    return fmt::format("T1 wrote {} to {}, and then read {}",
                       teller.value(teller.previous(anomaly.step, false).value), key, found);
  }
  return fmt::format("T1 appended {} to {}, and then found {}{}", teller.value(anomaly.value), key,
                     found, found == "nothing" ? "" : ", which does not end with its own appends");
}

std::string sentence_of(const Teller& teller, const Versions::Anomaly& anomaly) {
  const std::string key = teller.key(anomaly.key);
  const std::string value = teller.value(anomaly.value);
  switch (anomaly.kind) {
    case AnomalyKind::kThinAirRead:
      return fmt::format("T1 read {} from {}, which nobody wrote", value, key);
    case AnomalyKind::kDuplicateElements: {
      const auto [found, appended] = teller.copies(anomaly);
      return fmt::format("{} occurs in {} {}, and was appended {}", value, key, times_text(found),
                         times_text(appended));
    }
    case AnomalyKind::kAbortedRead:
      return fmt::format("T2 read {} from {}, which T1 wrote, and T1 failed", value, key);
    case AnomalyKind::kIntermediateRead:
      return fmt::format("T2 read {} from {}, which T1 wrote, and T1 wrote {} again later", value,
                         key, key);
    case AnomalyKind::kFutureRead:
      return fmt::format("T1 read {} from {} before it wrote that itself", value, key);
    case AnomalyKind::kIncompatibleOrder: return incompatible_sentence(teller, anomaly);
    case AnomalyKind::kDirtyUpdate:
      return fmt::format("T2 wrote to {} behind {}, which T1 had written, and T1 failed", key,
                         value);
    case AnomalyKind::kOwnWriteMissed: return own_write_sentence(teller, anomaly);
    case AnomalyKind::kInternal:
      return fmt::format("T1 read {} twice, and found {}, then {}", key,
                         teller.result(teller.previous(anomaly.step, true)),
                         teller.result(teller.step(anomaly.step)));
    default: break;
  }
  return fmt::format("T1 and T2 both read {} from {}, and both wrote {} after that", value, key,
                     key);
}

// A short circle is told at once.
std::string circle_sentence(const std::vector<ShownTransaction>& shown) {
  if (shown.size() > 3) {
    return fmt::format(
        "each of {} transactions came before the next, and the last before the first",
        shown.size());
  }
  std::string sentence;
  for (const ShownTransaction& one : shown) sentence += (sentence.empty() ? "" : "; ") + one.tie;
  return sentence;
}

// Shows the readers of `reads` first, and then the transactions that wrote what they found.
void add_readers_and_writers(const Versions& versions, std::span<const Versions::OpenRead> reads,
                             ShownAnomaly* anomaly) {
  std::set<uint32_t> shown;
  const auto add = [&](uint32_t transaction) {
    if (shown.insert(transaction).second) anomaly->shown.push_back({.entry = transaction});
  };
  for (const Versions::OpenRead& read : reads) add(read.reader);
  for (const Versions::OpenRead& read : reads) {
    for (const uint32_t write : versions.sources(read)) add(versions.writes()[write].writer);
  }
}

}  // namespace

ShownAnomaly show(const History& history, const Versions& versions,
                  const Versions::Anomaly& anomaly) {
  const AnomalyInfo& info = info_of(anomaly.kind);
  ShownAnomaly shown{.kind = anomaly.kind,
                     .name = std::string(info.name),
                     .gloss = std::string(info.gloss),
                     .sentence = sentence_of(Teller(history, versions), anomaly),
                     .refutes = info.refutes,
                     .shown = {{.entry = anomaly.one}}};
  if (anomaly.other != anomaly.one) shown.shown.push_back({.entry = anomaly.other});
  return shown;
}

ShownAnomaly show(const History& history, const Versions& versions, const Circle& circle) {
  const AnomalyInfo& info = info_of(circle.kind);
  const Teller teller(history, versions);
  ShownAnomaly shown{.kind = circle.kind,
                     .name = name_of(circle),
                     .gloss = std::string(info.gloss),
                     .refutes = refuted_by(circle),
                     .count = circle.count};
  for (size_t i = 0; i < circle.steps.size(); ++i) {
    const size_t next = (i + 1) % circle.steps.size();
    shown.shown.push_back({circle.steps[i].transaction,
                           std::string(to_string(circle.steps[i].edge.kind)),
                           teller.tie(circle.steps[i], circle.steps[next].transaction,
                                      fmt::format("T{}", i + 1), fmt::format("T{}", next + 1))});
  }
  shown.sentence = circle_sentence(shown.shown);
  return shown;
}

ShownAnomaly unorderable(const LevelInfo& level, std::string sentence) {
  const AnomalyInfo& info = info_of(AnomalyKind::kUnorderable);
  return {.kind = info.kind,
          .name = std::string(info.name),
          .gloss = std::string(info.gloss),
          .sentence = std::move(sentence),
          .refutes = level.level};
}

ShownAnomaly show_early_read(const History& history, const Versions& versions,
                             const Versions::OpenRead& read) {
  const Teller teller(history, versions);
  const AnomalyInfo& info = info_of(AnomalyKind::kFutureRead);
  const std::string place = history.place_of(history.entries()[read.reader]);
  const std::string value = teller.result(teller.step(read.step));
  ShownAnomaly shown{
      .kind = info.kind,
      .name = std::string(info.name) + "-realtime",
      .gloss = std::string(info.gloss),
      .sentence = fmt::format("T1{} read {}={}, and returned before {} of {} began",
                              place.empty() ? "" : " at " + place, teller.key(read.key), value,
                              read.sources.count == 2
                                  ? "either write"
                                  : fmt::format("any of the {} writes", read.sources.count),
                              value),
      .refutes = IsolationLevel::kStrongReadCommitted};
  add_readers_and_writers(versions, {&read, 1}, &shown);
  return shown;
}

ShownAnomaly show_open_reads(const History& history, const Versions& versions,
                             std::span<const uint32_t> culprits, const LevelInfo& level) {
  constexpr size_t kMostNamedReads = 4;
  const Teller teller(history, versions);
  std::vector<Versions::OpenRead> reads;
  for (const uint32_t one : culprits) reads.push_back(versions.open_reads()[one]);
  ShownAnomaly shown = unorderable(level, "");
  add_readers_and_writers(versions, reads, &shown);
  for (size_t i = 0; i < std::min(reads.size(), kMostNamedReads); ++i) {
    size_t reader = 0;
    while (shown.shown[reader].entry != reads[i].reader) ++reader;
    shown.sentence += fmt::format(
        "T{} read {}={}, which {} other transactions wrote; ", reader + 1, teller.key(reads[i].key),
        teller.result(teller.step(reads[i].step)), reads[i].sources.count);
  }
  if (reads.size() > kMostNamedReads) {
    shown.sentence += fmt::format("there are {} such reads in all; ", reads.size());
  }
  shown.sentence += "every choice among those writes leads to a dependency cycle";
  return shown;
}

ShownAnomaly show_repeated_elements(const History& history, const Versions& versions,
                                    const ShownAnomaly& example, const LevelInfo& level) {
  const Teller teller(history, versions);
  const Versions::RepeatedElement& first = versions.repeated_elements().front();
  ShownAnomaly shown = unorderable(
      level,
      fmt::format("several transactions appended {} to {}, and every attribution of repeated "
                  "elements to appends gives an anomaly; the likeliest gives {}: {}",
                  teller.value(versions.writes()[first.appends.first].value), teller.key(first.key),
                  example.name, example.sentence));
  for (const ShownTransaction& one : example.shown) shown.shown.push_back({.entry = one.entry});
  return shown;
}

}  // namespace seedbed
