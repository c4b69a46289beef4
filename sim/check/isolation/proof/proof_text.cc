#include "sim/check/isolation/proof/proof_text.h"

#include <fmt/format.h>

#include <algorithm>

namespace seedbed {
namespace {

constexpr size_t kMostTold = 12;             // proof steps to print
constexpr size_t kMostTransactions = 5'000;  // larger histories may be slow to prove

class ProofTeller {
 public:
  ProofTeller(const History& history, const ShownAnomaly& anomaly) : history_(history) {
    for (const ShownTransaction& one : anomaly.shown) names_.push_back(entry(one.entry).id);
    shown_ = names_.size();
  }

  ProofText tell(const IsolationCertificate& certificate) {
    ProofText text;
    for (const ProofStep& step : certificate.steps) text.steps.push_back(tell(step));
    for (size_t i = shown_; i < names_.size(); ++i) text.also.push_back(place_of(names_[i]));
    return text;
  }

 private:
  const Entry& entry(uint32_t place) const { return history_.entries()[place]; }
  uint32_t place_of(uint64_t id) const {
    uint32_t place = 0;
    while (entry(place).id != id) ++place;
    return place;
  }
  std::string name(uint64_t id) {
    auto found = std::find(names_.begin(), names_.end(), id);
    if (found == names_.end()) found = names_.insert(found, id);
    return fmt::format("T{}", found - names_.begin() + 1);
  }

  std::string tell(const ProofStep& step) {
    const std::string circle = tell(step.circle);
    if (step.is_circle()) return "so " + circle;
    const std::string first = name(step.first);
    const std::string second = name(step.second);
    switch (step.kind) {
      case ProofStep::Kind::kFirst:
        return fmt::format("{} wrote {} before {}, or else {}", first, step.key, second, circle);
      case ProofStep::Kind::kUnread:
        return fmt::format("{} did not find in {} what {} wrote, or else {}", second, step.key,
                           first, circle);
      case ProofStep::Kind::kCase:
        return fmt::format("suppose that {} wrote {} before {}", first, step.key, second);
      case ProofStep::Kind::kCaseRead: break;
    }
    return fmt::format("suppose that {} found in {} what {} wrote", second, step.key, first);
  }

  std::string tell(const std::vector<ProvenEdge>& circle) {
    std::string text;
    for (const ProvenEdge& edge : circle) text += (text.empty() ? "" : "; ") + tell(edge);
    return text;
  }
  std::string tell(const ProvenEdge& edge) {
    const std::string from = name(edge.from);
    const std::string to = name(edge.to);
    switch (edge.kind) {
      case EdgeKind::kWrite: return fmt::format("{} wrote {} before {}", from, edge.key, to);
      case EdgeKind::kRead: return fmt::format("{} found in {} what {} wrote", to, edge.key, from);
      case EdgeKind::kAnti:
      case EdgeKind::kOn: return fmt::format("{} read {} before {} wrote it", from, edge.key, to);
      case EdgeKind::kSession:
        return fmt::format("the client of both asked for {} before {}", from, to);
      case EdgeKind::kTime: break;
    }
    return fmt::format("{} had returned before {} began", from, to);
  }

  const History& history_;
  std::vector<uint64_t> names_;  // ids: the first is T1
  size_t shown_ = 0;
};

}  // namespace

ProofText tell_proof(const History& history, const ShownAnomaly& anomaly,
                     const IsolationCertificate& certificate) {
  const std::vector<ProofStep>& steps = certificate.steps;
  if (steps.size() < 2 || steps.size() > kMostTold) return {};
  // A history may have several cycles. The proof must end in the reported one.
  const auto& circle = steps.back().circle;
  const bool same = std::all_of(circle.begin(), circle.end(), [&](const ProvenEdge& edge) {
    return std::any_of(
        anomaly.shown.begin(), anomaly.shown.end(),
        [&](const ShownTransaction& one) { return history.entries()[one.entry].id == edge.from; });
  });
  const bool has_circle = !anomaly.shown.empty() && !anomaly.shown.front().edge.empty();
  const bool fits = has_circle ? same : anomaly.kind == AnomalyKind::kUnorderable;
  return fits ? ProofTeller(history, anomaly).tell(certificate) : ProofText();
}

void find_reasons(const History& history, IsolationVerdict* verdict) {
  if (history.size() > kMostTransactions) return;
  for (ShownAnomaly& anomaly : verdict->anomalies) {
    const auto certificate = prove_isolation(history, anomaly.refutes);
    if (!certificate) continue;
    ProofText text = tell_proof(history, anomaly, *certificate);
    anomaly.also = std::move(text.also);
    anomaly.proof = std::move(text.steps);
  }
}

}  // namespace seedbed
