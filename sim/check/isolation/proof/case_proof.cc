#include "sim/check/isolation/proof/case_proof.h"

#include <algorithm>

#include "sim/check/isolation/order_edges.h"
#include "sim/check/isolation/proof/isolation_proof.h"

namespace seedbed {
namespace {

constexpr size_t kMostInProof = 40;
constexpr size_t kMostProofSteps = 2000;

// Makes `source` the read's only source if `found`; otherwise removes it from the candidates.
void decide(WrittenKey* key, size_t read, uint32_t source, bool found) {
  std::erase_if(key->open[read].sources, [&](uint32_t one) { return (one == source) != found; });
  key->narrow();
}

}  // namespace

CaseProof::CaseProof(const History& history, const LevelInfo& level)
    : history_(history),
      level_(level),
      versions_(history),
      known_(known_order(history, versions_)) {}

// On success, the last step is a cycle that closes the current case.
bool CaseProof::refute(Keys keys) {
  if (history_.size() > kMostInProof) return false;
  while (steps_.size() < kMostProofSteps) {
    if (const auto end = circle(keys)) {
      steps_.push_back({.circle = proven(*end, history_, versions_)});
      return true;
    }
    if (!conclude(&keys) && !split(&keys)) return false;
  }
  return false;
}

bool CaseProof::conclude(Keys* keys) {
  for (size_t key = 0; key < keys->size(); ++key) {
    const size_t versions = (*keys)[key].versions.size();
    for (uint32_t one = 0; one < versions; ++one) {
      for (uint32_t other = 0; other < versions; ++other) {
        if (one != other && conclude_order(keys, key, one, other)) return true;
      }
    }
    for (size_t read = 0; read < (*keys)[key].open.size(); ++read) {
      if (conclude_source(keys, key, read)) return true;
    }
  }
  return false;
}

// Infers that `other` was written after `one`, if the opposite order closes a cycle.
bool CaseProof::conclude_order(Keys* keys, size_t key, uint32_t one, uint32_t other) {
  WrittenKey& written = (*keys)[key];
  if (written.is_later(one, other) || written.is_later(other, one)) return false;
  Keys contrary = *keys;
  contrary[key].put_later(one, other);
  const auto why = circle(contrary);
  if (!why) return false;
  add(ProofStep::Kind::kFirst, written, written.versions[one].writer,
      written.versions[other].writer, why);
  written.put_later(other, one);
  return true;
}

bool CaseProof::conclude_source(Keys* keys, size_t key, size_t read) {
  WrittenKey& written = (*keys)[key];
  for (const uint32_t source : written.open[read].sources) {
    Keys found = *keys;
    decide(&found[key], read, source, true);
    const auto why = circle(found);
    if (!why) continue;
    add(ProofStep::Kind::kUnread, written, written.versions[source].writer,
        written.open[read].reader, why);
    decide(&written, read, source, false);
    return true;
  }
  return false;
}

// Splits into two cases: refutes one, and leaves the other in `keys`.
bool CaseProof::split(Keys* keys) {
  for (size_t key = 0; key < keys->size(); ++key) {
    WrittenKey& written = (*keys)[key];
    Keys one_case = *keys;
    for (uint32_t one = 0; one < written.versions.size(); ++one) {
      for (uint32_t other = one + 1; other < written.versions.size(); ++other) {
        if (written.is_later(one, other) || written.is_later(other, one)) continue;
        add(ProofStep::Kind::kCase, written, written.versions[one].writer,
            written.versions[other].writer, std::nullopt);
        one_case[key].put_later(other, one);
        written.put_later(one, other);
        return refute(std::move(one_case));
      }
    }
    if (written.open.empty()) continue;
    const uint32_t source = written.open.front().sources.front();
    add(ProofStep::Kind::kCaseRead, written, written.versions[source].writer,
        written.open.front().reader, std::nullopt);
    decide(&one_case[key], 0, source, true);
    decide(&written, 0, source, false);
    return refute(std::move(one_case));
  }
  return false;
}

std::optional<Circle> CaseProof::circle(const Keys& keys) const {
  OrderGraph graph = known_.reopened();
  for (const WrittenKey& key : keys) {
    for (const WrittenKey::ClosedRead& read : key.closed) {
      graph.add(key.versions[read.source].writer, {read.reader, EdgeKind::kRead, key.key});
    }
    for (uint32_t one = 0; one < key.versions.size(); ++one) {
      for (uint32_t other = 0; other < key.versions.size(); ++other) {
        if (!key.is_later(other, one)) continue;
        key.each_before(one, other, [&](uint32_t from, uint32_t writer, EdgeKind kind) {
          graph.add(from, {writer, kind, key.key});
        });
      }
    }
  }
  graph.seal();
  CircleSearch search(history_, graph);
  auto found = search.smallest(circle_rule(level_.strength, level_.along));
  return found ? found : search.smallest(circle_rule(Strength::kReadCommitted, level_.along));
}

void CaseProof::add(ProofStep::Kind kind, const WrittenKey& key, uint32_t one, uint32_t other,
                    const std::optional<Circle>& circle) {
  ProofStep& step = steps_.emplace_back();
  step.key = history_.text(versions_.keys()[key.key].name);
  step.first = history_.entries()[one].id;
  step.second = history_.entries()[other].id;
  step.kind = kind;
  if (circle) step.circle = proven(*circle, history_, versions_);
}

}  // namespace seedbed
