// seedbed check --consistency LEVEL for single operations: each is treated as a transaction.
#pragma once

#include <optional>

#include "sim/check/isolation/whole_orders.h"
#include "sim/check/model/model.h"
#include "tools/cli/check/isolation.h"

namespace seedbed {

// Checks isolation levels of a history, which must outlive this object.
class LevelQuestion {
 public:
  // `model` names the model that the user chose, if any; throws ConfigError if it is unknown. With
  // `proof`, a level must be established from transaction steps, as a certificate or page requires.
  LevelQuestion(const History& history, ObjectKind object, const std::optional<std::string>& model,
                bool proof);

  LevelsOpinion judge(const LevelInfo& asked, const IsolationOptions& options);
  // The history whose steps are checked: the original, or its translation into transactions.
  const History& transactions();
  // Returns an initial value with which the level would be satisfied: one that was read before it
  // was written. Applies only if the initial value is unknown.
  std::optional<std::string> kept_if_first(const LevelInfo& asked, const IsolationOptions& options);

 private:
  bool is_in_time() const { return history_.order() == Order::kRealTime; }
  bool has_steps();
  WholeOrders whole_orders(const LevelInfo& asked, const IsolationOptions& options) const;
  LevelsOpinion tell(const LevelInfo& asked, IsolationVerdict verdict, const std::string& message,
                     bool only) const;

  const History& history_;
  ObjectKind object_;
  bool operations_;  // the entries are not transactions, or a model checks them
  bool by_model_;    // the user chose the model
  bool proof_;
  const Model* model_ = nullptr;                      // used where steps cannot decide
  std::optional<std::optional<History>> translated_;  // set once translation was attempted
};

}  // namespace seedbed
