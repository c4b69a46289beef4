// VersionReader: lists. Whoever reads one learns of all that was appended before, in its order.
#include <algorithm>

#include "sim/check/isolation/version_reader.h"

namespace seedbed {
namespace {

using Elements = std::span<const ValueId>;

bool begins_with(Elements elements, Elements first) {
  return elements.size() >= first.size() &&
         std::equal(first.begin(), first.end(), elements.begin());
}

}  // namespace

void VersionReader::read_list(uint32_t key) {
  const Range asks = asks_[key];
  if (asks.count == 0) return;
  const Ask longest = this->longest(asks);
  find_appends(key, longest, &at_);
  order_writes(key, longest);
  check_program_order(key, longest);
  for (uint32_t i = asks.first; i < asks.first + asks.count; ++i) {
    read_elements(key, asked_[i], longest);
  }
  look_for_future_reads(key, longest);
}

// The first of them.
VersionReader::Ask VersionReader::longest(Range asks) const {
  const auto first = asked_.begin() + asks.first;
  return *std::max_element(first, first + asks.count, [&](const Ask& a, const Ask& b) {
    return elements(a.step).size() < elements(b.step).size();
  });
}

// The n-th occurrence of a value in the list stands for its n-th append, failed ones last.
void VersionReader::find_appends(uint32_t key, const Ask& ask, std::vector<uint32_t>* appends) {
  appends->clear();
  occurrences_.resize(to_.writes_.size());
  for (const ValueId element : elements(ask.step)) {
    const Range same = writes_of(to_.keys_[key], element);
    uint32_t& write = appends->emplace_back(kNoAppend);
    if (same.count == 0) {
      add(AnomalyKind::kThinAirRead, key, element, ask.reader, ask.reader);
      continue;
    }
    Occurrences& seen = occurrences_[same.first];
    if (seen.step != ask.step) seen = {.step = ask.step};
    if (seen.count == same.count) {
      add(AnomalyKind::kDuplicateElements, key, element, to_.writes_[same.first].writer, ask.reader,
          ask.step);
      continue;
    }
    write = same.first + seen.count++;
    if (!assignment_.empty()) write = assignment_[write];
    const uint32_t writer = to_.writes_[write].writer;
    if (has_failed(writer)) add(AnomalyKind::kAbortedRead, key, element, writer, ask.reader);
  }
}

// True if several transactions that did not fail appended the value of `write`, which is the next
// element of the longest read. Counts it then.
bool VersionReader::is_ambiguous(uint32_t key, uint32_t write) {
  if (!assignment_.empty()) return false;
  std::vector<Write>& writes = to_.writes_;
  const auto end = writes.begin() + to_.keys_[key].writes.first + to_.keys_[key].writes.count;
  const auto first = writes.begin() + write;
  if (!first->unclear) {
    const auto others = std::find_if(first, end, [&](const Write& one) {
      return one.value != first->value || has_failed(one.writer);
    });
    if (std::prev(others)->writer == first->writer) return false;
    for (auto at = first; at != others; ++at) at->unclear = true;
    const auto count = static_cast<uint32_t>(others - first);
    to_.repeated_.push_back({.key = key,
                             .appends = {write, count},
                             .found = std::min(occurrences_[write].count, count)});
  }
  ++to_.ambiguous_;
  return true;
}

// Those that were read come first, as they were found.
void VersionReader::order_writes(uint32_t key, const Ask& longest) {
  Key& held = to_.keys_[key];
  uint32_t* order = to_.order_.data() + held.writes.first;
  uint32_t aborted = kNone;
  for (uint32_t& write : at_) {
    if (write == kNoAppend) continue;
    const uint32_t writer = to_.writes_[write].writer;
    if (has_failed(writer)) {
      aborted = write;
      write = kNoAppend;
    } else if (is_ambiguous(key, write)) {
      write = Versions::kUnknown;
    } else {
      to_.happened_[writer] = 1;
      if (aborted != kNone && entry(writer).ok()) {
        add(AnomalyKind::kDirtyUpdate, key, to_.writes_[aborted].value, to_.writes_[aborted].writer,
            writer, longest.step);
        aborted = kNone;
      }
      to_.place_[write] = held.ordered;
      order[held.ordered++] = write;
    }
  }
  uint32_t next = held.ordered;
  for (uint32_t write = held.writes.first; next < held.writes.count; ++write) {
    if (to_.place_[write] == Versions::kUnknown) order[next++] = write;
  }
  for (uint32_t i = held.ordered; i < held.writes.count; ++i) to_.place_[order[i]] = i;
}

// The appends of one transaction must appear in the order in which it made them, with no gap.
void VersionReader::check_program_order(uint32_t key, const Ask& longest) {
  const Key& held = to_.keys_[key];
  for (const uint32_t write : to_.order(held).first(held.ordered)) {
    const Write& written = to_.writes_[write];
    const uint32_t step = own_write_[written.step];
    if (step == kNone) continue;
    uint32_t earlier = writes_of(held, history_.parts().steps[step].value).first;
    while (to_.writes_[earlier].step != step) ++earlier;
    if (to_.writes_[earlier].unclear || to_.place_[earlier] < to_.place_[write]) continue;
    add(AnomalyKind::kIncompatibleOrder, key, written.value, written.writer, longest.reader,
        written.step);
  }
}

void VersionReader::read_elements(uint32_t key, const Ask& ask, const Ask& longest) {
  const Elements found = elements(ask.step);
  const bool compatible = begins_with(elements(longest.step), found);
  check_own_appends(key, ask, compatible);
  if (!compatible) {
    std::vector<uint32_t> appends;
    find_appends(key, ask, &appends);  // for the elements that no valid append explains
    return add(AnomalyKind::kIncompatibleOrder, key, found.back(), longest.reader, ask.reader);
  }
  // The last element that another transaction appended.
  uint32_t last = Versions::kInitial;
  for (size_t i = found.size(); i-- > 0 && last == Versions::kInitial;) {
    if (at_[i] == Versions::kUnknown) return;
    if (at_[i] != kNoAppend && to_.writes_[at_[i]].writer != ask.reader) last = at_[i];
  }
  if (last != Versions::kInitial && !to_.writes_[last].last) {
    const Write& written = to_.writes_[last];
    add(AnomalyKind::kIntermediateRead, key, written.value, written.writer, ask.reader);
  }
  to_.reads_.push_back({.reader = ask.reader, .step = ask.step, .found = last});
}

// The list must end with all that the reader has appended, and extend its previous read by nothing
// else. `compatible`: the list is a prefix of the longest read, so that at_ applies to it.
void VersionReader::check_own_appends(uint32_t key, const Ask& ask, bool compatible) {
  const std::vector<Step>& steps = history_.parts().steps;
  const Elements found = elements(ask.step);
  size_t size = found.size();
  for (uint32_t own = own_write_[ask.step]; own != kNone; own = own_write_[own]) {
    bool there = size > 0 && found[--size] == steps[own].value;
    if (there && compatible && !assignment_.empty() && at_[size] != kNoAppend) {
      there = to_.writes_[at_[size]].step == own;
    }
    if (there) continue;
    return add(AnomalyKind::kOwnWriteMissed, key, steps[own].value, ask.reader, ask.reader,
               ask.step);
  }
  size = found.size();
  uint32_t before = ask.before;
  for (; before != kNone && steps[before].kind == StepKind::kAppend; before = previous_[before]) {
    --size;
  }
  if (before == kNone) return;
  const Elements known = elements(before);
  if (size == known.size() && begins_with(found, known)) return;
  add(AnomalyKind::kInternal, key, size == 0 ? kNoValue : found[size - 1], ask.reader, ask.reader,
      ask.step);
}

// Of what a transaction appended after it had found it.
void VersionReader::look_for_future_reads(uint32_t key, const Ask& longest) {
  for (size_t i = 0; i < at_.size(); ++i) {
    if (at_[i] == kNoAppend || at_[i] == Versions::kUnknown) continue;
    const Write& written = to_.writes_[at_[i]];
    if (!entry(written.writer).ok()) continue;
    for (uint32_t read = previous_[written.step]; read != own_write_[written.step];
         read = previous_[read]) {
      const Elements found = elements(read);
      if (found.size() <= i || !begins_with(elements(longest.step), found)) continue;
      add(AnomalyKind::kFutureRead, key, written.value, written.writer, written.writer);
      break;
    }
  }
}

}  // namespace seedbed
