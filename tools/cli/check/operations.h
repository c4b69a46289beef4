// seedbed check --consistency LEVEL of operations that are no transactions: each is taken for one.
#pragma once

#include <optional>

#include "sim/check/isolation/whole_orders.h"
#include "sim/check/model/model.h"
#include "tools/cli/check/isolation.h"

namespace seedbed {

// A history that isolation levels are asked of, which must outlive this.
class LevelQuestion {
 public:
  // `model` is the name of one that the user chose, if any. Throws ConfigError if there is none
  // such. `proof`: what is kept must be kept by steps, so that there can be a certificate, and a
  // page.
  LevelQuestion(const History& history, ObjectKind object, const std::optional<std::string>& model,
                bool proof);

  LevelsOpinion judge(const LevelInfo& asked, const IsolationOptions& options);
  // What is judged by its steps: the history, or what its operations are in the words of
  // transactions.
  const History& transactions();
  // What may have been there at first, if the level would be kept then: a value that was read
  // before anybody wrote it. Only asked if nothing is known of that.
  std::optional<std::string> kept_if_first(const LevelInfo& asked, const IsolationOptions& options);

 private:
  bool is_in_time() const { return history_.order() == Order::kRealTime; }
  bool has_steps();
  WholeOrders whole_orders(const LevelInfo& asked, const IsolationOptions& options) const;
  LevelsOpinion tell(const LevelInfo& asked, IsolationVerdict verdict, const std::string& message,
                     bool only) const;

  const History& history_;
  ObjectKind object_;
  bool operations_;  // they are no transactions, or a model judges them
  bool by_model_;    // that the user chose
  bool proof_;
  const Model* model_ = nullptr;                      // for what steps do not tell
  std::optional<std::optional<History>> translated_;  // once that was tried
};

}  // namespace seedbed
