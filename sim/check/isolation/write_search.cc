#include "sim/check/isolation/write_search.h"

#include <algorithm>

namespace seedbed {
namespace {

constexpr uint64_t kMostOpenPairs = 4'000'000;
constexpr uint64_t kMostLiterals = 20'000'000;

}  // namespace

WriteSearch::WriteSearch(const std::vector<WrittenKey>& keys, const MomentRule& rule,
                         const std::vector<uint32_t>& rank)
    : rule_(rule), rank_(rank) {
  for (const WrittenKey& key : keys) {
    order_writes(key);
    for (const WrittenKey::OpenRead& read : key.open) {
      if (!too_large_) find_source(key, read);
    }
    if (too_large_) return;
  }
}

ChoiceSearch::Choice first_of(const WrittenKey& key, uint32_t one, uint32_t other,
                              const MomentRule& rule, const std::vector<uint32_t>& rank) {
  const auto arcs = [&](uint32_t first, uint32_t second) {
    std::vector<Arc> arcs;
    arcs.reserve(key.versions[first].readers.size() + 1);
    key.each_before(first, second, [&](uint32_t from, uint32_t writer, EdgeKind kind) {
      arcs.push_back(rule.arc(from, writer, kind));
    });
    return arcs;
  };
  const auto moment = [&](uint32_t version) {
    return rank[rule.arc(0, key.versions[version].writer, EdgeKind::kAnti).to];
  };
  return {.arcs = {arcs(one, other), arcs(other, one)},
          .first = static_cast<uint8_t>(moment(one) < moment(other) ? 0 : 1)};
}

void WriteSearch::order_writes(const WrittenKey& key) {
  pairs_.clear();
  for (uint32_t one = 0; one < key.versions.size(); ++one) {
    for (uint32_t other = one + 1; other < key.versions.size(); ++other) {
      if (key.is_later(one, other) || key.is_later(other, one)) continue;
      if (++open_pairs_ > kMostOpenPairs) {
        too_large_ = true;
        return;
      }
      if (!key.open.empty()) pairs_[{one, other}] = static_cast<uint32_t>(choices_.size());
      choices_.push_back(first_of(key, one, other, rule_, rank_));
    }
  }
}

// Adds a choice for each candidate source of `read`. If a source is chosen, every other version
// must precede it or follow the read.
void WriteSearch::find_source(const WrittenKey& key, const WrittenKey::OpenRead& read) {
  missed_.clear();
  Clause some;
  for (const uint32_t source : read.sources) {
    const Literal found = ChoiceSearch::made(choices_.size(), 0);
    const Arc arc = rule_.arc(key.versions[source].writer, read.reader, EdgeKind::kRead);
    choices_.push_back({.arcs = {{{arc}, {}}}, .first = 1, .untold = true});
    some.push_back(found);
    for (uint32_t other = 0; other < key.versions.size(); ++other) {
      if (other == source || key.versions[other].writer == read.reader) continue;
      demand({found ^ 1, before(key, other, source), misses(key, read, other)});
    }
  }
  demand(std::move(some));
}

WriteSearch::Literal WriteSearch::before(const WrittenKey& key, uint32_t one,
                                         uint32_t other) const {
  if (key.is_later(other, one)) return kTrue;
  if (key.is_later(one, other)) return kFalse;
  const uint32_t choice = pairs_.at(std::minmax(one, other));
  return ChoiceSearch::made(choice, one < other ? 0 : 1);
}

// The literal for "`read` precedes the write of `version`".
WriteSearch::Literal WriteSearch::misses(const WrittenKey& key, const WrittenKey::OpenRead& read,
                                         uint32_t version) {
  if (read.later.has(version)) return kTrue;
  if (read.earlier.has(version)) return kFalse;
  const auto [known, is_new] = missed_.try_emplace(version, 0);
  if (is_new) {
    const uint32_t writer = key.versions[version].writer;
    known->second = ChoiceSearch::made(choices_.size(), 0);
    choices_.push_back({.arcs = {{{rule_.arc(read.reader, writer, EdgeKind::kAnti)},
                                  {rule_.arc(writer, read.reader, EdgeKind::kRead)}}}});
  }
  return known->second;
}

void WriteSearch::demand(Clause clause) {
  if (std::find(clause.begin(), clause.end(), kTrue) != clause.end()) return;
  std::erase(clause, kFalse);
  literals_ += clause.size();
  too_large_ = too_large_ || literals_ > kMostLiterals;
  demands_.push_back(std::move(clause));
}

ChoiceSearch::Outcome WriteSearch::run(const std::vector<Arc>& arcs, uint64_t max_steps) {
  if (too_large_) return ChoiceSearch::Outcome::kGivenUp;
  if (choices_.empty()) return ChoiceSearch::Outcome::kFound;
  ChoiceSearch search(rank_, arcs, std::move(choices_));
  for (Clause& clause : demands_) search.demand(std::move(clause));
  const ChoiceSearch::Outcome outcome = search.run(max_steps);
  if (outcome == ChoiceSearch::Outcome::kFound) rank_ = search.ranks();
  return outcome;
}

}  // namespace seedbed
