// AppendAssignments: the ways in which list elements that several transactions appended can be
// attributed to those appends. Private to isolation*.cc.
//
//   AppendAssignments assignments(history, versions, max_steps);
//   do {
//     const Versions exact(history, assignments.current());
//   } while (assignments.next());
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "sim/check/isolation/versions.h"
#include "sim/history/history.h"

namespace seedbed {

class AppendAssignments {
 public:
  // Begins with the likeliest assignment: appends in the order in which their transactions ended.
  // `versions` must outlive this.
  AppendAssignments(const History& history, const Versions& versions, uint64_t max_steps);

  std::span<const uint32_t> current() const { return assignment_; }
  // Moves on to another assignment. Returns false if none is left, or if is_complete() is false.
  bool next();
  // False if there are too many assignments for `max_steps`. Only the first is offered then.
  bool is_complete() const { return is_complete_; }

 private:
  bool is_likelier(uint32_t one, uint32_t other) const;
  bool advance(const Versions::RepeatedElement& element);

  const Versions& versions_;
  std::vector<uint32_t> assignment_;
  bool is_complete_ = true;
};

}  // namespace seedbed
