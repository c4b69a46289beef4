// Linearizability of unordered queues. Values may leave in any order, so only conditions (1) and
// (2) of queue.cc apply: the check looks for values that cover an empty dequeue.
//
// To build the linearization, a value that is certainly present for some time is enqueued as late
// and dequeued as early as possible, so that it overlaps no empty dequeue. Any other value is
// enqueued and dequeued at one moment. Dequeues of unknown outcome are matched to values as in
// queue.cc. They remove all remaining values at the next empty dequeue, so the matching does not
// matter. After the last empty dequeue they are not needed.
#include <algorithm>

#include "sim/check/linear/stays.h"
#include "sim/check/model/method.h"

namespace seedbed {
namespace {

// Tie-breakers among values that are dequeued at the same moment.
constexpr int64_t kKnown = 0;
constexpr int64_t kLeftOver = 1;

class PoolJudge {
 public:
  explicit PoolJudge(const LinearProblem& problem) : problem_(problem) {}

  MethodResult decide() {
    if (!stays_.collect(problem_)) return {};
    if (stays_.contradictory()) return {.status = MethodStatus::kIllegal};
    stays_.give_unknown_takes(problem_);
    if (!stays_.cut(problem_, &cuts_)) return {.status = MethodStatus::kIllegal};
    for (const Cut& cut : cuts_) moments_.add(cut.at, Moments::Phase::kPass, 0, cut.take);
    for (const Stay& stay : stays_.values()) place(stay);
    return moments_.order();
  }

 private:
  void place(const Stay& stay) {
    const bool known = stay.taken() && problem_.pieces[stay.take].required;
    if (known && !stay.surely_there()) {
      const int64_t at = std::max(stay.put_call, stay.take_call);
      moments_.add(at, Moments::Phase::kPass, 0, stay.put);
      moments_.add(at, Moments::Phase::kPass, 0, stay.take);
      return;
    }
    moments_.add(stay.put_end, Moments::Phase::kEnter, 0, stay.put);
    if (known) {
      moments_.add(stay.take_call, Moments::Phase::kLeave, kKnown, stay.take);
      return;
    }
    const auto next = std::upper_bound(cuts_.begin(), cuts_.end(), stay.put_end,
                                       [](int64_t at, const Cut& cut) { return at < cut.at; });
    if (stay.taken() && next != cuts_.end()) {
      moments_.add(next->at, Moments::Phase::kLeave, kLeftOver, stay.take);
    }
  }

  const LinearProblem& problem_;
  Stays stays_;
  std::vector<Cut> cuts_;  // in the order of their moments
  Moments moments_;
};

MethodResult decide_pool(const LinearProblem& problem) { return PoolJudge(problem).decide(); }

}  // namespace

const LinearMethod& pool_method() {
  static const LinearMethod method{.name = "covers", .decide = decide_pool};
  return method;
}

}  // namespace seedbed
