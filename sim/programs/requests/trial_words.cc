#include "sim/programs/requests/trial_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <vector>

#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/core/utf8.h"
#include "sim/programs/requests/calls.h"

namespace seedbed::examples {
namespace {

constexpr size_t kMaxToldDifferences = 2;
constexpr size_t kMaxAcceptingPatterns = 4;
constexpr size_t kMaxRefusalBytes = 120;

std::string order_in_words(const Allowed& allowed) {
  if (allowed.order().empty()) return "none at all";
  std::vector<std::string> requests;
  for (const Answer& answer : allowed.outcome().answer())
    requests.push_back(
        fmt::format("{} ({})", letter_of(answer.request()), status_in_words(answer.status())));
  return join_with(requests, " and then ") + (requests.size() == 1 ? " alone" : "");
}

// The first difference of each of the first subjects. But a changed value alone would mislead if
// the number of rows differs too.
std::vector<Difference> told_differences(const Mismatch& mismatch) {
  const Difference& first = mismatch.differences.front();
  std::vector<Difference> told{first};
  const auto recount = std::ranges::find_if(mismatch.differences, [&](const Difference& one) {
    return one.subject == first.subject && one.kind != first.kind &&
           (one.kind == Difference::Kind::kValue || first.kind == Difference::Kind::kValue);
  });
  if (recount != mismatch.differences.end()) told.push_back(*recount);
  for (const Difference& one : mismatch.differences) {
    if (told.size() < kMaxToldDifferences &&
        std::ranges::count(told, one.subject, &Difference::subject) == 0)
      told.push_back(one);
  }
  return told;
}

std::string event_in_words(const Trial& trial, const Look& look) {
  const char* const cause = is_kill(trial) ? "a kill" : "a lost connection";
  if (is_cut_of_work(trial) && trial.days() > 0)
    return fmt::format("was done, and {} cut short a scheduled job of {}", cause, look.cut_role());
  if (trial.way() == Trial::HOLD_WORK) return "overlapped in their background work";
  if (is_cut_of_work(trial)) {
    const auto& answers = look.outcome().answer();
    return fmt::format("got {}, and {} cut short the work of {}",
                       status_in_words(answers.empty() ? 0 : answers.rbegin()->status()), cause,
                       look.cut_role());
  }
  if (is_cut(trial)) return fmt::format("was cut short by {}", cause);
  if (trial.way() == Trial::TWICE) return "was sent twice";
  if (trial.way() == Trial::OTHER_REPLICA) return "went to one replica, and the reads to another";
  if (trial.way() == Trial::SCALED) return "met several replicas instead of one";
  return trial.tested_size() == 1 ? "was overtaken by background work" : "overlapped";
}

}  // namespace

std::string subject_of(const Trial& trial) {
  if (trial.tested_size() < 2) return trial.tested().empty() ? "" : trial.tested(0).name();
  const auto [first, second] = std::minmax(trial.tested(0).name(), trial.tested(1).name());
  return first == second ? "two requests " + first : first + " and " + second;
}

std::string message_about(const Trial& trial, const Look& look, const Mismatch& mismatch) {
  std::vector<std::string> seen;
  for (const Difference& one : told_differences(mismatch)) seen.push_back(one.seen);
  if (!look.fate_of_work().empty()) seen.front().insert(0, look.fate_of_work() + ": ");
  return fmt::format("after {} {}, {}", subject_of(trial), event_in_words(trial, look),
                     join_with(seen, ", and "));
}

std::string due_in_words(const Mismatch& mismatch) {
  return fmt::format("the outcome of whole requests, such as {}",
                     order_in_words(*mismatch.nearest));
}

std::vector<std::string> patterns_that_accept(const Trial& trial, const Mismatch& mismatch) {
  std::set<std::string> labels;
  for (const Difference& one : mismatch.differences) labels.insert(one.label);
  if (labels.size() > kMaxAcceptingPatterns) return {label_of(trial)};
  return {labels.begin(), labels.end()};
}

std::string refusal_in_words(const Request& request, const Reply& reply) {
  const std::string body = cut_with_dots(
      join_with(split_words(reply.body().substr(0, 4 * kMaxRefusalBytes), " \t\r\n"), " "),
      kMaxRefusalBytes);
  const std::string answer = status_in_words(reply.status()) + (reply.status() == 0 ? ":" : "");
  return std::string(without_blanks(
      fmt::format("{} ({}) got {} {}", request.name(), request.place(), answer, body)));
}

}  // namespace seedbed::examples
