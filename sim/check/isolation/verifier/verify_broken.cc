// Verifies a violation: every edge of every cycle must follow from the history or from an earlier
// proof step.
#include <tuple>

#include "sim/check/isolation/verifier/facts.h"

namespace seedbed {
namespace {

class Refutation {
 public:
  Refutation(const Facts& facts, const LevelInfo& level) : facts_(facts), level_(level) {}

  uint64_t check(const IsolationCertificate& certificate) {
    demand(!certificate.steps.empty(), "there is no cycle");
    for (size_t i = 0; i < certificate.steps.size(); ++i) {
      const ProofStep& step = certificate.steps[i];
      if (!step.is_circle()) {
        take(step);
        continue;
      }
      circle(step.circle);
      if (cases_.empty()) {
        demand(i + 1 == certificate.steps.size(), "something follows the last cycle");
        return edges_;
      }
      known_ = std::move(cases_.back().before);
      exclude(cases_.back().supposed);
      cases_.pop_back();
    }
    throw Refused{"the last step is not a cycle"};
  }

 private:
  // Claims that `first` wrote `key` before `second` or, with `about_read`, that `second` read `key`
  // from `first`.
  struct Claim {
    bool about_read = false;
    ValueId key = kNoValue;
    uint32_t first = 0;
    uint32_t second = 0;
  };
  struct Known {
    std::set<std::tuple<ValueId, uint32_t, uint32_t>> before;
    std::set<std::tuple<ValueId, uint32_t, uint32_t>> unread;  // writer and reader
  };
  struct Case {
    Claim supposed;
    Known before;
  };

  void take(const ProofStep& step) {
    const bool about_read =
        step.kind == ProofStep::Kind::kUnread || step.kind == ProofStep::Kind::kCaseRead;
    const Claim claim{.about_read = about_read,
                      .key = facts_.key(step.key),
                      .first = facts_.transaction(step.first),
                      .second = facts_.transaction(step.second)};
    for (const uint32_t one : {claim.first, claim.second}) {
      const bool writes = !facts_.written(one, claim.key).empty();
      demand(facts_.happened(one) && (writes || (about_read && one == claim.second)),
             fmt::format("{} did not write {}", facts_.entry(one).id, step.key));
    }
    if (about_read) demand_one_source(claim);
    if (step.kind == ProofStep::Kind::kCase || step.kind == ProofStep::Kind::kCaseRead) {
      cases_.push_back({claim, known_});
      return suppose(claim);
    }
    // Proof by contradiction: assume the opposite, verify its cycle, then exclude it.
    const Claim contrary{about_read, claim.key, about_read ? claim.first : claim.second,
                         about_read ? claim.second : claim.first};
    Known before = known_;
    suppose(contrary);
    circle(step.circle);
    known_ = std::move(before);
    exclude(contrary);
  }

  // A claim is about all reads of one value by one transaction. These can be taken to have the same
  // source, except where the order of reads matters.
  void demand_one_source(const Claim& claim) const {
    if (level_.strength != Strength::kMonotonicAtomicView) return;
    const auto steps = facts_.steps(claim.second);
    const auto reads = std::count_if(steps.begin(), steps.end(), [&](const Step& step) {
      if (step.kind != StepKind::kRead || step.key != claim.key) return false;
      const std::vector<uint32_t> sources = facts_.observed(claim.second, step).sources;
      return std::find(sources.begin(), sources.end(), claim.first) != sources.end();
    });
    demand(reads <= 1, "two reads of one value may have different sources at this level");
  }

  void suppose(const Claim& claim) {
    if (!claim.about_read) {
      known_.before.insert({claim.key, claim.first, claim.second});
      return;
    }
    const ValueId value = facts_.written(claim.first, claim.key).back();
    for (const uint32_t other : facts_.writers(claim.key, value)) {
      if (facts_.written(other, claim.key).back() != value) continue;
      if (other != claim.first) known_.unread.insert({claim.key, other, claim.second});
    }
  }
  void exclude(const Claim& claim) {
    if (claim.about_read) {
      known_.unread.insert({claim.key, claim.first, claim.second});
    } else {
      known_.before.insert({claim.key, claim.second, claim.first});
    }
  }

  // Whether `from` wrote `key` before `to`, by assumption, proof or the store's version numbers.
  bool is_before(ValueId key, uint32_t from, uint32_t to) const {
    if (known_.before.contains({key, from, to})) return true;
    if (from == 0 && facts_.has_beginning(key)) return !facts_.written(to, key).empty();
    const std::optional<uint64_t>& version = facts_.entry(from).version;
    const std::optional<uint64_t>& later = facts_.entry(to).version;
    const bool both_write = !facts_.written(from, key).empty() && !facts_.written(to, key).empty();
    return !facts_.is_list(key) && version && later && *version < *later && both_write;
  }

  // The writer that `read` observed; nullopt if it is ambiguous.
  std::optional<uint32_t> source(uint32_t reader, const Step& read) const {
    std::vector<uint32_t> sources = facts_.observed(reader, read).sources;
    std::erase_if(sources, [&](uint32_t one) {
      return known_.unread.contains({read.key, one, reader});
    });
    return sources.size() == 1 ? std::optional(sources.front()) : std::nullopt;
  }

  void circle(const std::vector<ProvenEdge>& edges) {
    edges_ += edges.size();
    demand(edges.size() > 1, "a cycle has at least two edges");
    for (size_t i = 0; i < edges.size(); ++i) {
      const ProvenEdge& edge = edges[i];
      demand(edge.to == edges[(i + 1) % edges.size()].from, "a cycle that does not close");
      const uint32_t from = facts_.transaction(edge.from);
      const uint32_t to = facts_.transaction(edge.to);
      const bool good =
          from != to && facts_.happened(from) && facts_.happened(to) && holds(edge, from, to);
      demand(good, fmt::format("nothing shows {} from {} to {}", to_string(edge.kind), edge.from,
                               edge.to));
    }
    demand(is_forbidden(edges), fmt::format("{} permits the cycle", level_.name));
  }

  bool holds(const ProvenEdge& edge, uint32_t from, uint32_t to) const {
    const ValueId key = facts_.key(edge.key);
    switch (edge.kind) {
      case EdgeKind::kWrite: return wrote_before(key, from, to);
      case EdgeKind::kRead: return read_from(key, from, to);
      case EdgeKind::kAnti: return missed(key, from, to);
      case EdgeKind::kSession:
        return facts_.entry(from).ok() && facts_.entry(from).client == facts_.entry(to).client &&
               from < to;
      case EdgeKind::kTime: return precedes(facts_.entry(from), facts_.entry(to));
      case EdgeKind::kOn: break;
    }
    return false;
  }

  // For a list: the longest read has an append of `from` that some append of `to` does not precede.
  bool wrote_before(ValueId key, uint32_t from, uint32_t to) const {
    if (is_before(key, from, to)) return true;
    if (!facts_.is_list(key)) return false;
    const Content found = facts_.longest(key);
    const auto first = std::find_if(found.begin(), found.end(), [&](ValueId element) {
      return facts_.writer_of(key, element) == from;
    });
    return first != found.end() && lacks_some({found.begin(), first}, facts_.written(to, key));
  }

  bool read_from(ValueId key, uint32_t from, uint32_t to) const {
    return some_read(key, to, [&](const Step& step) { return source(to, step) == from; });
  }

  bool missed(ValueId key, uint32_t from, uint32_t to) const {
    return some_read(key, from, [&](const Step& step) { return misses(step, from, to); });
  }
  // Whether `step` read a version older than the write of `writer`.
  bool misses(const Step& step, uint32_t reader, uint32_t writer) const {
    const Content its = facts_.written(writer, step.key);
    if (its.empty()) return false;
    if (facts_.is_list(step.key)) return lacks_some(facts_.found(step), its);
    if (facts_.observed(reader, step).kind == Observed::Kind::kInitial) return true;
    const auto from = source(reader, step);
    return from && from != writer && is_before(step.key, *from, writer);
  }

  template <class Holds>
  bool some_read(ValueId key, uint32_t reader, Holds holds) const {
    if (!facts_.entry(reader).ok()) return false;
    const auto steps = facts_.steps(reader);
    return std::any_of(steps.begin(), steps.end(), [&](const Step& step) {
      return step.kind == StepKind::kRead && step.key == key && holds(step);
    });
  }

  bool is_forbidden(const std::vector<ProvenEdge>& edges) const {
    size_t antis = 0;
    size_t writes = 0;
    size_t reads = 0;
    bool adjacent = false;     // two rw edges are adjacent
    bool after_write = false;  // an rw edge directly follows a ww edge
    for (size_t i = 0; i < edges.size(); ++i) {
      const EdgeKind kind = edges[i].kind;
      const EdgeKind last = edges[(i + edges.size() - 1) % edges.size()].kind;
      if (kind == EdgeKind::kSession && level_.along < Along::kSessions) return false;
      if (kind == EdgeKind::kTime && level_.along < Along::kTime) return false;
      writes += kind == EdgeKind::kWrite ? 1 : 0;
      reads += kind == EdgeKind::kRead ? 1 : 0;
      if (kind != EdgeKind::kAnti) continue;
      ++antis;
      adjacent = adjacent || last == EdgeKind::kAnti;
      after_write = after_write || last == EdgeKind::kWrite;
    }
    if (antis == 0) return reads == 0 || level_.strength >= Strength::kReadCommitted;
    switch (level_.strength) {
      case Strength::kReadUncommitted:
      case Strength::kReadCommitted: return false;
      case Strength::kMonotonicAtomicView: return antis == 1 && reads == 1 && in_order(edges);
      case Strength::kReadAtomic:
        return antis == 1 && writes == 0 && (reads == 0 || edges.size() == 2);
      case Strength::kCausal: return antis == 1 && writes == 0;
      case Strength::kPrefix: return !adjacent && !after_write;
      case Strength::kSnapshot: return !adjacent;
      case Strength::kSerializable: break;
    }
    return true;
  }

  // Whether the reader had already read from the writer when it missed one of that writer's writes.
  bool in_order(const std::vector<ProvenEdge>& edges) const {
    if (edges.size() != 2) return false;
    const ProvenEdge& anti = edges[edges[0].kind == EdgeKind::kAnti ? 0 : 1];
    const uint32_t reader = facts_.transaction(anti.from);
    const uint32_t writer = facts_.transaction(anti.to);
    bool seen = false;
    for (const Step& step : facts_.steps(reader)) {
      if (step.kind != StepKind::kRead) continue;
      if (seen && step.key == facts_.key(anti.key) && misses(step, reader, writer)) return true;
      if (source(reader, step) == writer) seen = true;
    }
    return false;
  }

  const Facts& facts_;
  const LevelInfo& level_;
  Known known_;  // supposed or proven
  std::vector<Case> cases_;
  uint64_t edges_ = 0;
};

}  // namespace

uint64_t verify_circles(const Facts& facts, const IsolationCertificate& certificate) {
  return Refutation(facts, info_of(certificate.level)).check(certificate);
}

}  // namespace seedbed
