#include "tools/cli/check/operations.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/check/isolation/translation.h"
#include "sim/check/isolation/written_again.h"
#include "tools/cli/check/verdict.h"

namespace seedbed {
namespace {

// Size limit for the slow search over whole transactions. That search is needed if a value is
// written several times, so that a read does not identify its writer.
constexpr size_t kMostWholeTransactions = 5000;

// For a bank, the model tracks each account's balance, not only the total.
const Model* model_of(ObjectKind object) {
  return object == ObjectKind::kBank ? &accounts_model() : model_for(std::nullopt, object);
}

// Derives the status of the other levels from the result for `asked`.
IsolationVerdict verdict_of(const WholeOrders& orders, const LevelInfo& asked) {
  IsolationVerdict verdict{.evaluated = orders.evaluated};
  verdict.levels.fill(LevelStatus::kUndecided);
  for (const LevelInfo& level : isolation_levels()) {
    const bool follows = orders.status == LevelStatus::kKept ? implies(asked.level, level.level)
                                                             : implies(level.level, asked.level);
    if (follows) verdict.levels[static_cast<size_t>(level.level)] = orders.status;
  }
  return verdict;
}

// The first register value that was read before any write of it was invoked.
std::optional<std::string> read_too_early(const History& history) {
  std::vector<std::tuple<ValueId, ValueId, EventIndex>> written;  // key, value and invocation
  for (const Entry& entry : history.entries()) {
    for (const Step& step : history.steps(entry)) {
      if (step.kind == StepKind::kWrite) written.emplace_back(step.key, step.value, entry.invoked);
    }
  }
  std::sort(written.begin(), written.end());
  for (const Entry& entry : history.entries()) {
    for (const Step& step : history.steps(entry)) {
      if (!entry.ok() || step.kind != StepKind::kRead || step.found != Found::kValue) continue;
      const auto first = std::lower_bound(written.begin(), written.end(),
                                          std::tuple(step.key, step.value, EventIndex{}));
      if (first == written.end() || *first > std::tuple(step.key, step.value, entry.returned)) {
        return std::string(history.text(step.value));
      }
    }
  }
  return std::nullopt;
}

}  // namespace

LevelQuestion::LevelQuestion(const History& history, ObjectKind object,
                             const std::optional<std::string>& model, bool proof)
    : history_(history),
      object_(object),
      operations_(object != ObjectKind::kTransactions || model.has_value()),
      by_model_(model.has_value()),
      proof_(proof) {
  if (operations_) {
    model_ = model ? model_for(model, object) : model_of(object);
  } else if (history.size() <= kMostWholeTransactions) {
    model_ = &multi_register_model();
  }
}

bool LevelQuestion::has_steps() {
  if (by_model_) return false;
  if (!translated_) translated_ = as_transactions(history_);
  return !operations_ || translated_->has_value();
}

const History& LevelQuestion::transactions() {
  return has_steps() && *translated_ ? **translated_ : history_;
}

// Tries linearizability first: it is fast to check and implies every level. The check of
// transaction steps explains a violation better.
LevelsOpinion LevelQuestion::judge(const LevelInfo& asked, const IsolationOptions& options) {
  if (operations_ && !proof_ && model_ != nullptr && is_in_time()) {
    const LevelInfo& strictest = info_of(IsolationLevel::kStrictSerializable);
    const WholeOrders orders =
        judge_whole_orders(history_, *model_, strictest, options.max_steps / 1000);
    if (orders.status == LevelStatus::kKept) {
      return tell(asked, verdict_of(orders, strictest), "", true);
    }
  }
  LevelsOpinion opinion;
  if (has_steps()) {
    opinion = judge_levels(transactions(), asked, options);
    const bool undecided = opinion.said.code == kExitInconclusive;
    if (!undecided || (!operations_ && opinion.verdict.left_out == 0)) return opinion;
  }
  if (model_ == nullptr) {
    if (!operations_) return opinion;
    IsolationVerdict nothing;
    nothing.levels.fill(LevelStatus::kUndecided);
    return tell(asked, std::move(nothing),
                history_.empty() ? "there are no operations" : why_no_model(object_, asked.name),
                true);
  }
  const WholeOrders orders = whole_orders(asked, options);
  const bool undecided = orders.status == LevelStatus::kUndecided;
  if (undecided && (!operations_ || (has_steps() && orders.why.empty()))) return opinion;
  return tell(asked, verdict_of(orders, asked), orders.why,
              operations_ || options.only.has_value());
}

WholeOrders LevelQuestion::whole_orders(const LevelInfo& asked,
                                        const IsolationOptions& options) const {
  if (is_in_time() || asked.along != Along::kTime) {
    const std::optional<History> attributed = with_attributed_reads(history_);
    return judge_whole_orders(attributed ? *attributed : history_, *model_, asked,
                              options.max_steps / 50);
  }
  return {.why = "the history does not say which operations ran at the same time"};
}

LevelsOpinion LevelQuestion::tell(const LevelInfo& asked, IsolationVerdict verdict,
                                  const std::string& message, bool only) const {
  LevelsOpinion opinion = tell_levels(history_, asked, std::move(verdict), message, only);
  opinion.by_steps = false;
  return opinion;
}

std::optional<std::string> LevelQuestion::kept_if_first(const LevelInfo& asked,
                                                        const IsolationOptions& options) {
  const bool holds_text = object_ == ObjectKind::kTransactions ||
                          object_ == ObjectKind::kRegister || object_ == ObjectKind::kKeyValue;
  const bool known = history_.parts().format.empty() || history_.convention().initial;
  if (!holds_text || known || by_model_ || !is_in_time()) return std::nullopt;
  if (history_.size() > kLargeHistory) return std::nullopt;  // a hint is not worth a second search
  const std::optional<std::string> value = read_too_early(transactions());
  if (!value) return std::nullopt;
  History other = history_;
  Convention convention = history_.convention();
  convention.initial = value;
  other.set_convention(std::move(convention));
  IsolationOptions only = options;
  only.only = asked.level;
  const LevelsOpinion opinion =
      LevelQuestion(other, object_, std::nullopt, false).judge(asked, only);
  return opinion.said.code == kExitExpected ? value : std::nullopt;
}

}  // namespace seedbed
