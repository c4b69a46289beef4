// Sentences about trials and their outcomes, for reports.
#pragma once

#include <string>
#include <vector>

#include "sim/programs/requests/comparison.h"

namespace seedbed::examples {

inline constexpr const char* kOverlapCheck = "Overlap";
inline constexpr const char* kCutShortCheck = "CutShort";
inline constexpr const char* kOnceCheck = "Once";
inline constexpr const char* kReplicasCheck = "Replicas";
inline constexpr const char* kCrowdCheck = "Crowd";

// The name of the check that judges the trial.
inline std::string check_of(const Trial& trial) {
  if (trial.way() == Trial::CROWD) return kCrowdCheck;
  if (trial.way() == Trial::TWICE) return kOnceCheck;
  if (trial.way() == Trial::OTHER_REPLICA || trial.way() == Trial::SCALED) return kReplicasCheck;
  return is_cut(trial) ? kCutShortCheck : kOverlapCheck;
}
// "POST /orders twice", "PATCH /notes/{note} and DELETE /notes/{note}". It is the same for all
// trials of these requests.
std::string subject_of(const Trial& trial);

// A pattern of Examples::accept that excuses all findings of that check and those requests.
inline std::string label_of(const Trial& trial) {
  return check_of(trial) + ": " + subject_of(trial);
}

// What was seen, and what was due.
std::string message_about(const Trial& trial, const Look& look, const Mismatch& mismatch);
std::string due_in_words(const Mismatch& mismatch);
std::vector<std::string> patterns_that_accept(const Trial& trial, const Mismatch& mismatch);

// "POST /orders (requests.http:12) got 422 ..."
std::string refusal_in_words(const Request& request, const Reply& reply);

}  // namespace seedbed::examples
