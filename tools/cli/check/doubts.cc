#include "tools/cli/check/doubts.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "sim/check/counterexample/leave_out.h"
#include "sim/history/formats/time_order.h"
#include "tools/cli/check/verdict.h"

namespace seedbed {
namespace {

// The keys that had a read left out, and that no other operation looked at.
std::set<std::string> keys_without_reads(const History& history) {
  std::set<std::string> keys;
  for (const Entry& entry : history.entries()) {
    if (entry.ok() && answer_of(history, entry) == nullptr) keys.insert(entry.operation.key);
  }
  for (const Entry& entry : history.entries()) {
    if (!keys.empty() && looks_at_others(history, entry)) keys.erase(entry.operation.key);
  }
  return keys;
}

std::string doubt_about_nil_reads(const History& history, const QuietJudge& judge) {
  const std::set<std::string> keys = keys_without_reads(history);
  if (keys.empty()) return "";
  HistoryParts parts = history.parts();
  std::erase_if(parts.entries,
                [&](const Entry& entry) { return !keys.contains(entry.operation.key); });
  parts.convention.nil_read = Convention::NilRead::kNothing;
  const ExitCode if_nothing = judge(History(std::move(parts)));
  if (if_nothing == kExitExpected || judge(history) != kExitExpected) return "";
  const std::string of_keys = keys.begin()->empty() ? ""
                              : keys.size() == 1    ? " of " + *keys.begin()
                                                    : fmt::format(" of {} keys", keys.size());
  return fmt::format(
      "every read{} returned nil and was left out, so nothing shows what the object held; with "
      "--nil-read nothing it is {}, and --nil-read unknown lets it pass",
      of_keys, if_nothing == kExitFinding ? "a violation" : "undecided");
}

std::string_view verdict_in_words(ExitCode code) {
  if (code == kExitExpected) return "it passes";
  return code == kExitFinding ? "it is a violation" : "it is undecided";
}

std::string doubt_about_order(const History& history, const QuietJudge& judge) {
  if (!history.has_times()) {
    return "the times contradict the order of the lines, and not all of them are whole numbers: "
           "sort the events by time, or give --order lines";
  }
  const ExitCode by_lines = judge(history);
  const ExitCode by_times = judge(in_time_order(history));
  if (by_lines == by_times) return "";
  return fmt::format(
      "the times contradict the order of the lines: with --order lines {}, and with --order times "
      "{}",
      verdict_in_words(by_lines), verdict_in_words(by_times));
}

}  // namespace

std::string reason_to_withhold(const History& history, const std::vector<Finding>& findings,
                               const HistoryCheckOptions& options, const QuietJudge& judge) {
  const bool times_contradict = std::any_of(findings.begin(), findings.end(), [](const auto& one) {
    return one.kind == FindingKind::kTimeOrder;
  });
  std::string reason;
  if (times_contradict && !options.order) reason = doubt_about_order(history, judge);
  if (reason.empty() && !options.nil_read) reason = doubt_about_nil_reads(history, judge);
  return reason;
}

std::string passes_in_time_order(const History& history, const HistoryCheckOptions& options,
                                 const QuietJudge& judge) {
  const bool has_other_order = !options.order && history.order() == Order::kRealTime &&
                               history.has_times() && !times_ascend(history);
  if (!has_other_order || judge(in_time_order(history)) != kExitExpected) return "";
  return "the times give the order of events, not the lines: it passes with --order times";
}

}  // namespace seedbed
