// Excerpt: the first operations on one key of a history, up to a contradiction among them. Learners
// put them in order, and the model that `seedbed check` has used judges that order.
//
//   const std::optional<Excerpt> excerpt = Excerpt::find(check_json, folder);
//   excerpt->objection_to("2 1 3 5 6 7", Answer::ORDER_WITHOUT_ONE);   // empty: it is right
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/model/model.h"
#include "sim/history/history.h"
#include "sim/learn/learn.pb.h"
#include "tools/cli/common/json.h"

namespace seedbed::learn {

inline constexpr const char* kExcerptFile = "operations.txt";

bool is_about_excerpt(const Answer& answer);

class Excerpt {
 public:
  // `check` is what `seedbed check --json` has printed in `folder`. Returns nothing unless each
  // kind of question has an answer, which neither the check nor sorting by time would give away.
  static std::optional<Excerpt> find(const Json& check, const std::filesystem::path& folder);

  // The operations, numbered from 1, each with a bar from its call to its return.
  std::string text() const;

  // A sentence that says why `given` does not count. Empty if it is right.
  std::string objection_to(const std::string& given, Answer::Kind kind) const;

 private:
  // Which earlier operations an operation must follow: all that had returned, or its client's.
  enum class Precedence : uint8_t { kRealTime, kClient };
  using Indices = std::vector<size_t>;  // into operations_
  using DeadEnds = std::set<std::pair<Indices, std::string>>;

  Excerpt(History history, const Model& model) : history_(std::move(history)), model_(&model) {}

  const seedbed::Entry& at(size_t index) const { return history_.entries()[operations_[index]]; }
  Indices all_except(std::optional<size_t> left_out) const;
  static bool must_precede(const seedbed::Entry& first, const seedbed::Entry& second,
                           Precedence precedence);
  std::optional<std::string> state_after(const std::string& state, size_t index) const;
  std::string objection_to_order(const Indices& order, Precedence precedence) const;
  bool can_order(const Indices& rest, const std::string& state, Precedence precedence,
                 DeadEnds& dead_ends) const;
  bool can_order(const Indices& operations, Precedence precedence) const;
  Indices removable() const;
  bool needs_reasoning(const Json& counterexample) const;

  History history_;
  const Model* model_;
  std::vector<size_t> operations_;  // positions in history_, in the order of their calls
};

}  // namespace seedbed::learn
