// The oracle: an outcome must be one that whole requests in some order have left.
//
//   if (const auto mismatch = mismatch_of(trial, seen, masks)) report(mismatch->differences);
//
// The check of a run and the search both call it, so they agree. docs/reference/requests.md has the
// rules.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/programs/requests/masks.h"

namespace seedbed::examples {

struct Difference {
  // Those that say most come first.
  enum class Kind { kValue, kStatus, kFurther, kMissing, kInReply };

  Kind kind = Kind::kValue;
  std::string subject;
  std::string label;  // a pattern of Examples::accept that excuses it
  std::string seen;   // "db.products has stock = -1 instead of 0"
  bool is_in_rows = false;
  bool is_further = false;  // a record too many, also in a reply
};

// True if no reply, no read and no request at a stand-in shows one of them.
bool are_only_in_rows(const std::vector<Difference>& differences);

struct Mismatch {
  const Allowed* nearest = nullptr;     // within the trial
  std::vector<Difference> differences;  // from that, in the order of their kinds
};

// Nothing if `seen` fits one of `trial.allowed`, of which there must be some.
std::optional<Mismatch> mismatch_of(const Trial& trial, const Outcome& seen, const Masks& masks);

inline bool is_kill(const Trial& trial) {
  return trial.way() == Trial::KILL || trial.way() == Trial::KILL_IN_STALL ||
         trial.way() == Trial::KILL_WORK;
}
inline bool is_cut_of_work(const Trial& trial) {
  return trial.way() == Trial::DISCONNECT_WORK || trial.way() == Trial::KILL_WORK;
}
inline bool has_point_in_work(const Trial& trial) {
  return is_cut_of_work(trial) || trial.way() == Trial::HOLD_WORK;
}
inline bool is_cut(const Trial& trial) {
  return is_kill(trial) || is_cut_of_work(trial) || trial.way() == Trial::DISCONNECT;
}
inline bool has_stall(const Trial& trial) {
  return trial.way() == Trial::STALL || trial.way() == Trial::KILL_IN_STALL;
}
// What reports call the tested request at that position: "A" or "B".
inline std::string letter_of(size_t request) { return {static_cast<char>('A' + request)}; }

}  // namespace seedbed::examples
