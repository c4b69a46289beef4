#include "sim/check/isolation/open_reads.h"

#include <algorithm>
#include <numeric>
#include <utility>
#include <vector>

#include "sim/check/isolation/order_edges.h"
#include "sim/check/isolation/visibility.h"

namespace seedbed {
namespace {

// The search steps charged for each history step that is checked again.
constexpr uint64_t kStepsOfStep = 20;

class OpenReads {
 public:
  OpenReads(const History& history, const Versions& versions, const LevelInfo& level,
            uint64_t max_steps)
      : history_(history), versions_(versions), level_(level), max_steps_(max_steps) {
    for (const Versions::OpenRead& read : versions.open_reads()) {
      sources_.push_back(by_likelihood(read));
    }
  }

  OpenReadsVerdict judge() {
    std::vector<uint32_t> found;
    for (const auto& sources : sources_) found.push_back(sources.front());
    if (is_kept(found)) return {.status = LevelStatus::kKept, .found = std::move(found)};
    std::vector<uint32_t> all(sources_.size());
    std::iota(all.begin(), all.end(), 0);
    OpenReadsVerdict verdict = search(all);
    // The last culprit is the read at which the search failed. Each of the others may be needless.
    for (size_t i = 0; i + 1 < verdict.culprits.size() && steps_ <= max_steps_;) {
      std::vector<uint32_t> rest = verdict.culprits;
      rest.erase(rest.begin() + static_cast<std::ptrdiff_t>(i));
      OpenReadsVerdict smaller = search(rest);
      if (smaller.status == LevelStatus::kBroken) {
        verdict = std::move(smaller);
      } else {
        ++i;
      }
    }
    return verdict;
  }

 private:
  // Looks for sources of `reads`, and leaves the other open reads out.
  OpenReadsVerdict search(std::vector<uint32_t> reads) {
    std::vector<uint32_t> found(sources_.size(), Versions::kUnknown);
    std::vector<size_t> next(reads.size(), 0);  // per read: the next source to try
    size_t depth = 0;
    size_t failed = 0;  // all failures so far occurred at smaller depths
    while (depth < reads.size()) {
      if (steps_ > max_steps_) return {};
      const uint32_t read = reads[depth];
      if (next[depth] < sources_[read].size()) {
        found[read] = sources_[read][next[depth]++];
        if (is_kept(found)) ++depth;
        continue;
      }
      if (depth >= failed && depth > 0 && search({read}).status == LevelStatus::kBroken) {
        return {.status = LevelStatus::kBroken, .culprits = {read}};
      }
      failed = std::max(failed, depth + 1);
      if (depth == 0) {
        reads.resize(failed);
        return {.status = LevelStatus::kBroken, .culprits = std::move(reads)};
      }
      found[read] = Versions::kUnknown;
      next[depth--] = 0;
    }
    return {.status = LevelStatus::kKept, .found = std::move(found)};
  }

  // The candidate sources of `read`, starting with the latest write before it.
  std::vector<uint32_t> by_likelihood(const Versions::OpenRead& read) const {
    const auto sources = versions_.sources(read);
    std::vector<uint32_t> sorted(sources.begin(), sources.end());
    const auto distance = [&](uint32_t source) {
      const uint32_t writer = versions_.writes()[source].writer;
      const bool has_end = versions_.ended(writer) != Versions::kNever;
      const uint64_t written = has_end ? versions_.ended(writer) : versions_.began(writer);
      const uint64_t seen = versions_.ended(read.reader);
      return written < seen ? seen - written : ~uint64_t{0} - seen + written;
    };
    std::sort(sorted.begin(), sorted.end(),
              [&](uint32_t a, uint32_t b) { return distance(a) < distance(b); });
    return sorted;
  }

  bool is_kept(const std::vector<uint32_t>& found) {
    steps_ += kStepsOfStep * history_.parts().steps.size();
    const Versions versions = versions_.decided(found);
    const OrderGraph known = known_order(history_, versions);
    const Strength strength = std::min(level_.strength, Strength::kReadCommitted);
    const CircleRule rule = circle_rule(strength, level_.along);
    if (Tangles(known, rule).any()) return false;
    if (level_.strength <= Strength::kReadCommitted) return true;
    const VisibleOrder order = visible_order(history_, versions, known, level_);
    return !order.contradiction && !Tangles(order.graph, rule).any();
  }

  const History& history_;
  const Versions& versions_;
  const LevelInfo& level_;
  uint64_t max_steps_;
  uint64_t steps_ = 0;
  std::vector<std::vector<uint32_t>> sources_;
};

}  // namespace

LevelStatus judge_open_reads(const History& history, const Versions& versions,
                             const LevelInfo& level, uint64_t max_steps) {
  return search_open_reads(history, versions, level, max_steps).status;
}

OpenReadsVerdict search_open_reads(const History& history, const Versions& versions,
                                   const LevelInfo& level, uint64_t max_steps) {
  return OpenReads(history, versions, level, max_steps).judge();
}

}  // namespace seedbed
