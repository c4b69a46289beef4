#include "sim/programs/requests/search/unseen_change.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "sim/programs/requests/slots.h"

namespace seedbed::examples {
namespace {

// Created, Accepted and No Content: none of them is the answer to a question.
constexpr std::array<uint32_t, 3> kStatusesOfChange{201, 202, 204};

// The outcome shows none of these, so each changed field of its rows is masked.
std::set<std::string> changes_in(const TrialResult& result) {
  std::set<std::string> changes(result.unseen_change().begin(), result.unseen_change().end());
  for (const Record& record : result.outcome().record()) {
    if (record.source() == Record::ROW) changes.insert("masked fields of " + record.subject());
  }
  return changes;
}

}  // namespace

std::string sign_of_change(SearchState& state, const Trial& trial) {
  const TrialResult& sent = state.run(trial);
  // What the reads and idle services change too, such as a log, says nothing about the request.
  Trial without = trial;
  without.clear_tested();
  const std::set<std::string> usual = changes_in(state.run(without));
  for (const std::string& change : changes_in(sent)) {
    if (!usual.contains(change)) return "changes " + change;
  }
  if (trial.tested(0).method() != "POST") return "is meant to change something";
  if (sent.outcome().answer().empty()) return "";
  // Some frameworks answer each POST with 201. One that has asked a database, and has changed no
  // row there, is a read all the same.
  const uint32_t status = sent.outcome().answer(0).status();
  const bool may_change_memory = std::ranges::none_of(sent.message(), &Message::is_to_database) &&
                                 std::ranges::count(kStatusesOfChange, status) > 0;
  return is_redirect(status) || may_change_memory ? fmt::format("gets status {}", status) : "";
}

}  // namespace seedbed::examples
