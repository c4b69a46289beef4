// A summary has one line for each fact: "verdict pass", "twice", "check violation Linearizable".
// Every line begins and ends with a newline, so that a search finds only whole lines.
#include "sim/explore/campaign/check_counts.h"

#include <fmt/format.h>

#include <set>
#include <sstream>

namespace seedbed {
namespace {

constexpr std::string_view kTwiceLine = "twice";
constexpr std::string_view kCheckPrefix = "check ";

std::string verdict_line(Verdict verdict) { return fmt::format("verdict {}", to_string(verdict)); }

std::string check_line(std::string_view check, CheckStatus status) {
  return fmt::format("{}{} {}", kCheckPrefix, to_string(status), check);
}

}  // namespace

std::string summarise_checks(const RunResult& result, bool run_twice) {
  std::string summary = fmt::format("\n{}\n", verdict_line(result.verdict));
  if (run_twice) summary += fmt::format("{}\n", kTwiceLine);
  for (const CheckResult& check : result.checks) {
    summary += check_line(check.name, check.status);
    summary += '\n';
  }
  return summary;
}

void CheckCounts::add(const std::string& summary, uint64_t runs) {
  if (runs > 0) runs_by_summary_[summary] += runs;
}

std::vector<std::string> CheckCounts::checks() const {
  std::set<std::string> names;
  for (const auto& [summary, runs] : runs_by_summary_) {
    std::istringstream lines(summary);
    for (std::string line; std::getline(lines, line);) {
      if (!line.starts_with(kCheckPrefix)) continue;
      names.insert(line.substr(line.find(' ', kCheckPrefix.size()) + 1));
    }
  }
  return {names.begin(), names.end()};
}

uint64_t CheckCounts::of(std::string_view check, CheckStatus status) const {
  return runs_with_line(check_line(check, status));
}

uint64_t CheckCounts::of(Verdict verdict) const { return runs_with_line(verdict_line(verdict)); }

uint64_t CheckCounts::run_twice() const { return runs_with_line(kTwiceLine); }

uint64_t CheckCounts::runs() const {
  uint64_t total = 0;
  for (const auto& [summary, runs] : runs_by_summary_) total += runs;
  return total;
}

uint64_t CheckCounts::runs_with_line(std::string_view line) const {
  const std::string whole_line = fmt::format("\n{}\n", line);
  uint64_t total = 0;
  for (const auto& [summary, runs] : runs_by_summary_) {
    if (summary.find(whole_line) != std::string::npos) total += runs;
  }
  return total;
}

}  // namespace seedbed
