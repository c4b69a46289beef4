// Proves certificates of isolation again, from the history alone.
#include "sim/check/isolation/verifier/facts.h"

namespace seedbed {
namespace {

// What a read shows by itself.
class WrongRead {
 public:
  WrongRead(const Facts& facts, const IsolationCertificate& certificate)
      : facts_(facts),
        key_(facts.key(certificate.key)),
        value_(certificate.value ? facts.key(*certificate.value) : kNoValue),
        one_(facts.transaction(certificate.one)),
        other_(facts.transaction(certificate.other)) {}

  bool is(AnomalyKind kind) const {
    if (!facts_.entry(other_).ok()) return false;
    switch (kind) {
      case AnomalyKind::kThinAirRead: return all_writes() == 0 && finds_more_than(0);
      case AnomalyKind::kDuplicateElements:
        return facts_.is_list(key_) && finds_more_than(std::max<size_t>(all_writes(), 1));
      case AnomalyKind::kAbortedRead:
        return !facts_.failed_writers(key_, value_).empty() &&
               finds_more_than(facts_.writers(key_, value_).size());
      case AnomalyKind::kIntermediateRead: return reads_intermediate();
      case AnomalyKind::kFutureRead: return reads_before_writing();
      case AnomalyKind::kIncompatibleOrder: return disagree() || breaks_program_order();
      case AnomalyKind::kDirtyUpdate: return builds_on_failure();
      case AnomalyKind::kOwnWriteMissed: return misses_own_write(facts_, other_, key_);
      case AnomalyKind::kInternal: return finds_two_states();
      case AnomalyKind::kLostUpdate: return both_overwrite();
      default: break;
    }
    return false;
  }

 private:
  template <class Holds>
  bool reads(uint32_t reader, Holds holds) const {
    const auto steps = facts_.steps(reader);
    return std::any_of(steps.begin(), steps.end(), [&](const Step& step) {
      return step.kind == StepKind::kRead && step.key == key_ && holds(step);
    });
  }

  size_t all_writes() const {
    return facts_.writers(key_, value_).size() + facts_.failed_writers(key_, value_).size();
  }
  // Of a register: the read found the value, and neither a final write nor the initial state
  // explains that.
  bool is_unexplained(const Step& step) const {
    const Observed seen = facts_.observed(other_, step);
    return seen.kind == Observed::Kind::kValue && seen.value == value_ && seen.sources.empty();
  }
  bool finds_more_than(size_t copies) const {
    return reads(other_, [&](const Step& step) {
      return count_of(facts_.found(step), value_) > copies &&
             (facts_.is_list(key_) || is_unexplained(step));
    });
  }

  bool reads_intermediate() const {
    const Content written = facts_.written(one_, key_);
    if (one_ == other_ || !contains(written, value_)) return false;
    return reads(other_, [&](const Step& step) {
      if (!facts_.is_list(key_)) return is_unexplained(step);
      const Content found = facts_.found(step);
      const bool ends_early =
          facts_.observed(other_, step).value == value_ && written.back() != value_;
      return facts_.writer_of(key_, value_) == one_ && contains(found, value_) &&
             (ends_early || lacks_some(found, written));
    });
  }

  bool reads_before_writing() const {
    const size_t all_own = count_of(facts_.written(other_, key_), value_);
    return reads(other_, [&](const Step& step) {
      const size_t later = all_own - count_of(facts_.written(other_, key_, &step), value_);
      if (later == 0) return false;
      if (!facts_.is_list(key_)) return is_unexplained(step);
      return count_of(facts_.found(step), value_) > facts_.writers(key_, value_).size() - later;
    });
  }

  bool disagree() const {
    if (!facts_.is_list(key_) || !facts_.entry(one_).ok()) return false;
    return reads(one_, [&](const Step& a) {
      return reads(other_, [&](const Step& b) {
        const Content x = facts_.found(a);
        const Content y = facts_.found(b);
        return !std::equal(x.begin(), x.begin() + static_cast<long>(std::min(x.size(), y.size())),
                           y.begin());
      });
    });
  }

  // A list has an append of `one_` without all of its earlier appends before it.
  bool breaks_program_order() const {
    if (!facts_.is_list(key_) || facts_.writer_of(key_, value_) != one_) return false;
    const Content written = facts_.written(one_, key_);
    return reads(other_, [&](const Step& step) {
      const Content found = facts_.found(step);
      auto append = std::find(written.begin(), written.end(), value_);
      auto element = std::find(found.begin(), found.end(), value_);
      while (append != written.end() && element != found.end()) {
        if (lacks_some({found.begin(), element}, {written.begin(), append})) return true;
        append = std::find(append + 1, written.end(), value_);
        element = std::find(element + 1, found.end(), value_);
      }
      return false;
    });
  }

  bool builds_on_failure() const {
    if (all_writes() == 0 || !facts_.writers(key_, value_).empty()) return false;
    for (uint32_t reader = 0; reader < facts_.size(); ++reader) {
      const bool shows = facts_.entry(reader).ok() && reads(reader, [&](const Step& step) {
                           const Content found = facts_.found(step);
                           const auto at = std::find(found.begin(), found.end(), value_);
                           return std::any_of(at, found.end(), [&](ValueId value) {
                             return facts_.writer_of(key_, value) == other_;
                           });
                         });
      if (shows) return true;
    }
    return false;
  }

  bool finds_two_states() const {
    const bool list = facts_.is_list(key_);
    std::optional<Content> state;
    bool wrote = false;
    for (const Step& step : facts_.steps(other_)) {
      if (step.key != key_) continue;
      if (step.kind == StepKind::kRead) {
        const Content found = facts_.found(step);
        const bool initial = !list && !wrote && facts_.is_initial(found);
        if (state && *state != found && !(initial && facts_.is_initial(*state))) return true;
        state = found;
      } else if (state && is_update(step)) {
        if (!list) state->clear();
        state->push_back(step.value);
        wrote = true;
      }
    }
    return false;
  }

  bool both_overwrite() const {
    const std::optional<Observed> a = overwritten_by(one_);
    const std::optional<Observed> b = overwritten_by(other_);
    if (one_ == other_ || !a || !b || a->kind != b->kind || a->value != value_) return false;
    return a->kind == Observed::Kind::kInitial ||
           (a->sources.size() == 1 && a->sources == b->sources);
  }
  // What a transaction that writes the key had read there first.
  std::optional<Observed> overwritten_by(uint32_t one) const {
    if (!facts_.entry(one).ok() || facts_.written(one, key_).empty()) return std::nullopt;
    for (const Step& step : facts_.steps(one)) {
      if (step.key != key_) continue;
      if (step.kind == StepKind::kRead) return facts_.observed(one, step);
      break;
    }
    return std::nullopt;
  }

  const Facts& facts_;
  ValueId key_;
  ValueId value_;
  uint32_t one_;
  uint32_t other_;
};

}  // namespace

bool misses_own_write(const Facts& facts, uint32_t one, ValueId key) {
  Content own;
  for (const Step& step : facts.steps(one)) {
    if (step.key != key) continue;
    if (is_update(step)) {
      if (!facts.is_list(key)) own.clear();
      own.push_back(step.value);
    } else if (step.kind == StepKind::kRead) {
      const Content found = facts.found(step);
      if (found.size() < own.size() || !std::equal(own.rbegin(), own.rend(), found.rbegin())) {
        return true;
      }
    }
  }
  return false;
}

uint64_t verify_read(const Facts& facts, const IsolationCertificate& certificate) {
  const AnomalyKind kind = *certificate.read;
  demand(implies(certificate.level, info_of(kind).refutes),
         fmt::format("{} permits such a read", to_string(certificate.level)));
  demand(WrongRead(facts, certificate).is(kind), "there is no such read");
  return 1;
}

Verification verify(const IsolationCertificate& certificate, History history) {
  Convention convention = history.convention();
  convention.initial = certificate.initial;
  history.set_convention(std::move(convention));
  if (digest_of(history) != certificate.digest) {
    return {.why = "the history is not the one that was judged"};
  }
  Verification result;
  try {
    const Facts facts(history);
    result.evaluated = certificate.kept   ? verify_order(facts, certificate)
                       : certificate.read ? verify_read(facts, certificate)
                                          : verify_circles(facts, certificate);
    result.status = VerifyStatus::kTrue;
  } catch (const Refused& refused) {
    result.why = refused.why;
  } catch (const TooLarge&) {
    result.status = VerifyStatus::kTooLarge;
    result.why = "there are too many transactions to compare each with all that it can have seen";
  }
  return result;
}

}  // namespace seedbed
