// Makes certificates of isolation.
#include "sim/check/isolation/proof/isolation_proof.h"

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <tuple>
#include <utility>

#include "sim/check/isolation/append_assignments.h"
#include "sim/check/isolation/circle.h"
#include "sim/check/isolation/isolation.h"
#include "sim/check/isolation/open_reads.h"
#include "sim/check/isolation/order_edges.h"
#include "sim/check/isolation/proof/case_proof.h"
#include "sim/check/isolation/proof/isolation_certificate.h"
#include "sim/check/isolation/smallest_part.h"
#include "sim/check/isolation/versions.h"
#include "sim/check/isolation/visibility.h"
#include "sim/check/isolation/write_order.h"

namespace seedbed {
namespace {

constexpr size_t kMostSteps = 2000;

class Prover {
 public:
  Prover(const History& history, Versions versions, const LevelInfo& level, uint64_t max_steps)
      : history_(history),
        level_(level),
        max_steps_(max_steps),
        versions_(std::move(versions)),
        known_(known_order(history, versions_)) {
    to_ = {.initial = history.convention().initial, .level = level.level};
  }

  // The certificate has no digest yet.
  std::optional<IsolationCertificate> prove() {
    const bool proven =
        by_read() || (level_.strength >= Strength::kPrefix                ? by_order()
                      : level_.strength >= Strength::kMonotonicAtomicView ? by_visibility()
                                                                          : by_circle());
    if (!proven || to_.steps.size() > kMostSteps) return std::nullopt;
    if (!to_.kept) return std::move(to_);
    if (versions_.foreign_steps() > 0) return std::nullopt;
    if (!versions_.repeated_elements().empty()) return prove_by_assignment();
    const bool by_reads =
        level_.strength > Strength::kReadUncommitted && level_.strength < Strength::kPrefix;
    if (by_reads && !versions_.open_reads().empty()) return prove_by_sources();
    return std::move(to_);
  }

 private:
  using Conclusion = WriteOrder::Conclusion;

  uint64_t id(uint32_t transaction) const { return history_.entries()[transaction].id; }
  std::string key(uint32_t number) const {
    return std::string(history_.text(versions_.keys()[number].name));
  }

  std::optional<IsolationCertificate> prove_with(Versions versions) const {
    return Prover(history_, std::move(versions), level_, max_steps_).prove();
  }

  // An order shows by itself which appends repeated elements stand for. There is no proof that no
  // assignment satisfies the level.
  std::optional<IsolationCertificate> prove_by_assignment() const {
    AppendAssignments assignments(history_, versions_, max_steps_);
    do {
      auto proof = prove_with(Versions(history_, assignments.current()));
      if (proof && proof->kept) return proof;
    } while (assignments.next());
    return std::nullopt;
  }

  // --- Reads of repeated values, below kPrefix ---

  std::optional<IsolationCertificate> prove_by_sources() {
    const OpenReadsVerdict verdict = search_open_reads(history_, versions_, level_, max_steps_);
    if (verdict.status == LevelStatus::kUndecided) return prove_by_stronger();
    const std::span<const Versions::OpenRead> reads = versions_.open_reads();
    if (verdict.status == LevelStatus::kBroken) {
      to_.kept = false;
      to_.order.clear();
      if (!refute_sources(std::vector(reads.size(), Versions::kUnknown), verdict.culprits)) {
        return std::nullopt;
      }
      return std::move(to_);
    }
    auto proof = prove_with(versions_.decided(verdict.found));
    for (size_t i = 0; proof && i < reads.size(); ++i) {
      const uint32_t first_step = history_.entries()[reads[i].reader].steps.first;
      proof->sources.push_back({.reader = id(reads[i].reader),
                                .step = reads[i].step - first_step,
                                .writer = id(versions_.writes()[verdict.found[i]].writer)});
    }
    return proof;
  }

  // Adds a case for each source of the first of `culprits`, until the reads in `found` give a
  // cycle. The last source needs no case: it is what remains.
  bool refute_sources(std::vector<uint32_t> found, std::span<const uint32_t> culprits) {
    const auto proof = prove_with(versions_.decided(found));
    if (!proof || to_.steps.size() > kMostSteps) return false;
    if (!proof->kept) {
      to_.steps.insert(to_.steps.end(), proof->steps.begin(), proof->steps.end());
      return true;
    }
    while (!culprits.empty() && found[culprits.front()] != Versions::kUnknown) {
      culprits = culprits.subspan(1);
    }
    if (culprits.empty()) return false;
    const Versions::OpenRead& read = versions_.open_reads()[culprits.front()];
    const std::vector<uint32_t> alike = reads_like(read);
    if (alike.size() > 1 && level_.strength == Strength::kMonotonicAtomicView) return false;
    for (const uint32_t source : versions_.sources(read)) {
      if (source != versions_.sources(read).back()) {
        to_.steps.push_back({.key = key(read.key),
                             .first = id(versions_.writes()[source].writer),
                             .second = id(read.reader),
                             .kind = ProofStep::Kind::kCaseRead});
      }
      for (const uint32_t one : alike) found[one] = source;
      if (!refute_sources(found, culprits)) return false;
    }
    return true;
  }

  // The open reads of the same value by the same transaction, `read` among them.
  std::vector<uint32_t> reads_like(const Versions::OpenRead& read) const {
    std::vector<uint32_t> alike;
    for (uint32_t i = 0; i < versions_.open_reads().size(); ++i) {
      const Versions::OpenRead& other = versions_.open_reads()[i];
      if (other.reader == read.reader &&
          versions_.sources(other).front() == versions_.sources(read).front()) {
        alike.push_back(i);
      }
    }
    return alike;
  }

  // The reads are ambiguous, and only an order can resolve them. A certificate for a stronger level
  // also proves this level.
  std::optional<IsolationCertificate> prove_by_stronger() {
    for (const IsolationLevel stronger :
         {IsolationLevel::kStrictSerializable, IsolationLevel::kStrongSessionPrefix}) {
      if (!implies(stronger, level_.level)) continue;
      auto proof = Prover(history_, versions_, info_of(stronger), max_steps_).prove();
      if (proof && proof->kept) return proof;
    }
    return std::nullopt;
  }

  bool by_read() {
    for (const Versions::Anomaly& anomaly : versions_.anomalies()) {
      if (!implies(level_.level, info_of(anomaly.kind).refutes)) continue;
      to_.read = anomaly.kind;
      to_.key = key(anomaly.key);
      if (anomaly.value != kNoValue) to_.value = std::string(history_.text(anomaly.value));
      to_.one = id(anomaly.one);
      to_.other = id(anomaly.other);
      return true;
    }
    return false;
  }

  bool by_circle() {
    const CircleRule rule = circle_rule(level_.strength, level_.along);
    if (auto circle = CircleSearch(history_, known_).smallest(rule)) {
      to_.steps.push_back({.circle = edges(*circle)});
      return true;
    }
    keep(Tangles(known_, rule).order());
    return true;
  }

  void keep(const std::vector<uint32_t>& order) {
    to_.kept = true;
    for (const uint32_t one : order) {
      if (known_.is_transaction(one) && versions_.happened(one)) to_.order.push_back({id(one)});
    }
  }

  std::vector<ProvenEdge> edges(const Circle& circle) const {
    return proven(circle, history_, versions_);
  }

  // --- Levels defined by visibility ---

  bool by_visibility() {
    const CircleRule rule = circle_rule(Strength::kReadCommitted, level_.along);
    if (auto circle = CircleSearch(history_, known_).smallest(rule)) {
      to_.steps.push_back({.circle = edges(*circle)});
      return true;
    }
    const VisibleOrder order = visible_order(history_, versions_, known_, level_);
    if (order.contradiction) {
      to_.steps.push_back(
          {.circle = edges(seen_and_missed(history_, known_, level_, *order.contradiction))});
      return true;
    }
    const auto circle = CircleSearch(history_, order.graph).smallest(rule);
    if (!circle) {
      keep(Tangles(order.graph, rule).order());
      return true;
    }
    for (size_t i = 0; i < circle->steps.size(); ++i) {
      const Circle::Step& step = circle->steps[i];
      if (step.edge.witness == OrderEdge::kNobody) continue;
      const uint32_t next = circle->steps[(i + 1) % circle->steps.size()].transaction;
      to_.steps.push_back(
          {.key = key(step.edge.key),
           .first = id(step.transaction),
           .second = id(next),
           .circle = edges(seen_and_missed(
               history_, known_, level_,
               {.seen = step.transaction, .reader = step.edge.witness, .key = step.edge.key}))});
    }
    to_.steps.push_back({.circle = edges(*circle)});
    return true;
  }

  // --- Levels defined by snapshot and commit points ---

  bool by_order() {
    WriteOrder writes(versions_, known_, level_.strength, level_.along);
    const WriteOrder::Outcome outcome = writes.find_any(max_steps_);
    if (outcome == WriteOrder::Outcome::kFound) {
      to_.kept = true;
      for (const WriteOrder::Moment& moment : writes.order()) {
        to_.order.push_back({id(moment.transaction), moment.reads});
      }
      return true;
    }
    if (outcome == WriteOrder::Outcome::kGivenUp) return false;
    if (outcome == WriteOrder::Outcome::kContradiction && versions_.open_reads().empty()) {
      return contradict(writes, writes.rounds().size(), {}, nullptr);
    }
    const History part =
        smallest_part(history_, level_, writes.guilty(), writes.suspects(), max_steps_);
    CaseProof proof(part, level_);
    if (!proof.find()) return false;
    to_.steps = proof.steps();
    return true;
  }

  using Name = std::tuple<uint32_t, uint32_t, uint32_t, EdgeKind>;
  static Name name_of(uint32_t from, const OrderEdge& edge) {
    return {from, edge.to, edge.key, edge.kind};
  }

  // Adds the cycle that `assumed` closes after `round` rounds of inference, preceded by the steps
  // that it depends on. `step` is the claim that the cycle proves.
  bool contradict(const WriteOrder& writes, size_t round, const std::vector<Conclusion>& assumed,
                  const ProofStep* step) {
    if (to_.steps.size() > kMostSteps) return false;
    const OrderGraph graph = writes.after_rounds(round, assumed);
    CircleSearch search(history_, graph);
    auto circle = search.smallest(circle_rule(level_.strength, level_.along));
    if (!circle) circle = search.smallest(circle_rule(Strength::kReadCommitted, level_.along));
    if (!circle) return false;
    std::set<Name> given;
    for (const Conclusion& one : assumed) given.insert(name_of(one.from, one.edge));
    std::map<Name, uint32_t> firsts;
    if (round > 0) {
      for (const Conclusion& one : writes.rounds()[round - 1]) {
        firsts.emplace(name_of(one.from, one.edge), one.first);
      }
    }
    for (size_t i = 0; i < circle->steps.size(); ++i) {
      const Circle::Step& one = circle->steps[i];
      OrderEdge edge = one.edge;
      edge.to = circle->steps[(i + 1) % circle->steps.size()].transaction;
      const Name name = name_of(one.transaction, edge);
      const auto first = firsts.find(name);
      if (given.contains(name) || first == firsts.end()) continue;
      if (!conclude(writes, round - 1, edge.key, first->second, edge.to)) return false;
    }
    ProofStep& proven = to_.steps.emplace_back(step == nullptr ? ProofStep() : *step);
    proven.circle = edges(*circle);
    return true;
  }

  // Proves that `first` wrote `key` before `second`.
  bool conclude(const WriteOrder& writes, size_t round, uint32_t key, uint32_t first,
                uint32_t second) {
    if (!concluded_.insert({key, first, second}).second) return true;
    const ProofStep step{.key = this->key(key), .first = id(first), .second = id(second)};
    return contradict(writes, round, writes.assume(key, second, first), &step);
  }

  const History& history_;
  const LevelInfo& level_;
  uint64_t max_steps_;
  const Versions versions_;
  const OrderGraph known_;
  IsolationCertificate to_;
  std::set<std::tuple<uint32_t, uint32_t, uint32_t>> concluded_;
};

}  // namespace

std::vector<ProvenEdge> proven(const Circle& circle, const History& history,
                               const Versions& versions) {
  std::vector<ProvenEdge> edges;
  for (size_t i = 0; i < circle.steps.size(); ++i) {
    const Circle::Step& step = circle.steps[i];
    const uint32_t next = circle.steps[(i + 1) % circle.steps.size()].transaction;
    ProvenEdge& edge = edges.emplace_back();
    edge = {.kind = step.edge.kind,
            .from = history.entries()[step.transaction].id,
            .to = history.entries()[next].id};
    if (has_key(edge.kind)) edge.key = history.text(versions.keys()[step.edge.key].name);
  }
  return edges;
}

std::optional<IsolationCertificate> prove_isolation(const History& history, IsolationLevel level,
                                                    uint64_t max_steps) {
  auto certificate = Prover(history, Versions(history), info_of(level), max_steps).prove();
  if (certificate) certificate->digest = digest_of(history);
  return certificate;
}

}  // namespace seedbed
