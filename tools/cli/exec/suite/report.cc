#include "tools/cli/exec/suite/report.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <tuple>
#include <utility>

#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/driver/flaky/test_scenario.h"
#include "sim/report/text.h"
#include "sim/run/text/text_blocks.h"
#include "tools/cli/ci/junit_format.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/json.h"
#include "tools/cli/exec/command_line.h"
#include "tools/cli/exec/report.h"
#include "tools/cli/exec/scenario.h"

namespace seedbed {
namespace {

constexpr size_t kMaxNamesShown = 20;

struct StatusWords {
  const char* name;     // in JSON
  const char* counted;  // after a number
  const char* heading;  // null: the text does not list these tests
  const char* junit_tag;
};
// In the order of TestStatus.
constexpr std::array<StatusWords, 8> kStatusWords{{
    {"flaky", "flaky", "Flaky tests:", "failure"},
    {"disturbed", "disturbed by others", "Tests that other tests disturb:", "failure"},
    {"always_fails", "failed in every seed",
     "Failed in every seed (check that they pass without Seedbed):", "failure"},
    {"nondeterministic", "did not repeat", "A seed did not repeat:", "error"},
    {"inconclusive", "inconclusive",
     "Inconclusive, because Seedbed could not run or judge them:", "error"},
    {"not_run", "not run", "Not run, because no seed ended in time:", "skipped"},
    {"skipped", "skipped", "Skipped by their runner:", "skipped"},
    {"passed", "passed", nullptr, ""},
}};

const StatusWords& words_of_status(TestStatus status) {
  return kStatusWords.at(static_cast<size_t>(status));
}

double failure_rate(const TestRecord& record) {
  return static_cast<double>(record.failing_seeds.size()) /
         static_cast<double>(std::max<uint64_t>(record.runs, 1));
}

// The failure that the report begins with. For a test without one, it has at most a seed.
TestFailure first_failure(const TestRecord& record) {
  TestFailure first = record.failures.empty() ? TestFailure() : record.failures.front();
  first.lowest = record.finding().value_or(SeedFinding());
  return first;
}

std::string kind_in_words(const TestFailure& failure) {
  switch (failure.kind) {
    case FailureKind::kRace: return "race";
    case FailureKind::kNoStall: return "needs no stall";
    case FailureKind::kTightTimeout:
      return "tight timeout of " + stall_length_text(failure.shortest_stall_us);
    case FailureKind::kUndecided: break;
  }
  return "undecided";
}

// The names of `others`, with their groups if those are not the `test`'s.
std::string names_of_tests(const std::vector<runners::TestName>& others,
                           const runners::SuiteTest& test) {
  constexpr size_t kMaxNames = 4;
  if (others.size() > kMaxNames) return count_text(others.size(), "other test");
  std::vector<std::string> names;
  for (const runners::TestName& other : others)
    names.push_back(plain(other.group == test.group ? other.name : other.group + " " + other.name));
  return join_with(names, " and ");
}

// `failure` needs other tests.
std::string disturbance_in_words(const TestFailure& failure) {
  const std::string names = names_of_tests(failure.call->others, *failure.call);
  if (!failure.has_fewest_tests)
    return "fails together with " + names + ", not all of which may matter";
  if (failure.kind == FailureKind::kRace) return "race with " + names;
  if (failure.kind == FailureKind::kNoStall) {
    return fmt::format("fails together with {}, which {} something behind", names,
                       failure.call->others.size() == 1 ? "leaves" : "leave");
  }
  return fmt::format("fails together with {} ({})", names, kind_in_words(failure));
}

std::string needs_in_words(const TestRecord& record) {
  return fmt::format("needs {} before it", names_of_tests(record.needs, record.test));
}

Json json_of_names(const std::vector<runners::TestName>& names) {
  Json list = Json::array();
  for (const runners::TestName& one : names)
    list.push_back({{"group", one.group}, {"name", one.name}});
  return list;
}

// One line, which may be empty.
std::string result_in_words(const TestRecord& record) {
  const std::string together = fmt::format("{} of {} of all tests failed", record.failures_together,
                                           count_text(record.runs_together, "run"));
  if (record.status() == TestStatus::kDisturbed) {
    return disturbance_in_words(record.failures.front()) +
           (record.failures_together > 0 ? "; " + together : "");
  }
  if (!record.needs.empty() && !record.test.is_together)
    return fmt::format("{}, but the order varies; {}", needs_in_words(record), together);
  const std::string rate =
      fmt::format("{} of {} failed", record.failing_seeds.size(), count_text(record.runs, "seed"));
  if (record.status() == TestStatus::kFlaky) {
    std::vector<std::string> kinds;
    for (const TestFailure& failure : record.failures) {
      if (std::ranges::count(kinds, kind_in_words(failure)) == 0)
        kinds.push_back(kind_in_words(failure));
    }
    const double percent = 100 * failure_rate(record);
    return fmt::format("{}, {} ({:.{}f} %)", join_with(kinds, " and "), rate, percent,
                       percent < 10 ? 1 : 0);
  }
  if (!record.failing_seeds.empty()) return rate;
  return record.passes > 0 ? count_text(record.passes, "seed") + " passed" : "";
}

std::string message_of_test(const TestRecord& record) {
  if (!record.test.listing_error.empty()) return "the listing " + record.test.listing_error;
  return record.finding() ? record.finding()->message : "";
}

std::string end_of_output(const std::string& output) {
  constexpr size_t kShownLines = 10;
  constexpr size_t kShownColumns = 200;
  const std::vector<std::string> lines = split_words(output, "\n");
  std::string text;
  for (size_t i = lines.size() - std::min(lines.size(), kShownLines); i < lines.size(); ++i)
    text += fmt::format("| {}\n", cut(plain(lines[i]), kShownColumns));
  return text;
}

Json or_null(bool is_known, Json value) { return is_known ? std::move(value) : Json(); }

}  // namespace

SuiteReport::SuiteReport(std::vector<TestRecord> records, BatchSummary together,
                         const ExecArguments& arguments, const Context& context)
    : records_(std::move(records)),
      together_(std::move(together)),
      arguments_(arguments),
      context_(context) {
  for (TestRecord& record : records_) {
    std::ranges::sort(record.failing_seeds);
    for (TestFailure& failure : record.failures) std::ranges::sort(failure.seeds);
    std::ranges::stable_sort(record.failures, {}, [](const TestFailure& failure) {
      return std::tuple(!failure.is_explained, failure.is_doubtful, failure.kind,
                        failure.lowest.seed);
    });
  }
  const auto rank = [](const TestRecord& record) {
    return std::tuple(record.status(), first_failure(record).kind, -failure_rate(record));
  };
  std::stable_sort(records_.begin(), records_.end(),
                   [&](const TestRecord& a, const TestRecord& b) { return rank(a) < rank(b); });
}

ExitCode SuiteReport::exit_code() const {
  const auto has = [&](TestStatus status) {
    return std::ranges::count(records_, status, &TestRecord::status) > 0;
  };
  if (interrupted()) return kExitInterrupted;
  const auto lacks_reproducer = [](const TestRecord& record) {
    return std::ranges::any_of(record.failures, [](const TestFailure& failure) {
      return !failure.record_failure.empty();
    });
  };
  if (arguments_.record && std::ranges::any_of(records_, lacks_reproducer)) return kExitInternal;
  if (has(TestStatus::kNondeterministic)) return kExitNondeterminism;
  if (has(TestStatus::kFlaky) || has(TestStatus::kDisturbed) || has(TestStatus::kAlwaysFails))
    return kExitFinding;
  if (has(TestStatus::kInconclusive) || has(TestStatus::kNotRun) || !together_.unjudged.empty())
    return kExitInconclusive;
  return kExitExpected;
}

std::string SuiteReport::summary() const {
  std::map<TestStatus, uint64_t> counts;
  uint64_t runs = 0;
  uint64_t fewest = UINT64_MAX;
  for (const TestRecord& record : records_) {
    ++counts[record.status()];
    runs += record.runs + record.runs_below_margin;
    if (record.status() == TestStatus::kPassed) fewest = std::min(fewest, record.runs);
  }
  std::vector<std::string> parts;
  for (const auto& [status, count] : counts)
    parts.push_back(fmt::format("{} {}", count_text(count), words_of_status(status).counted));
  if (fewest != UINT64_MAX) parts.back() += " at least " + count_text(fewest, "seed");
  const std::string together =
      together_.runs == 0
          ? ""
          : ". The tests also ran together " +
                (together_.runs == 1 ? "once" : count_text(together_.runs) + " times");
  return fmt::format("{}{}, {}{}{}{}", interrupted() ? "Interrupted. " : "",
                     count_text(records_.size(), "test"), count_text(runs, "seed"),
                     parts.empty() ? "" : ": ", join_with(parts, ", "), together);
}

std::string SuiteReport::repeat_seed(const TestRecord& record, const TestFailure& failure) const {
  const runners::SuiteTest& test = failure.call ? *failure.call : record.test;
  std::string options =
      fmt::format("--seed {}{}", failure.lowest.seed, scenario_options_text(arguments_));
  for (const std::string& setting : settings_of(test, failure.max_stall_ms))
    options += " --set " + shell_word(setting);
  return exec_command_line(options, test.command, test.directory, context_);
}

std::string SuiteReport::repeat_shrunk(const TestFailure& failure) const {
  if (failure.reproducer.empty()) return "";
  return fmt::format("{} exec --replay {}", shell_word(context_.command()),
                     shell_word(failure.reproducer));
}

std::string SuiteReport::details(const TestRecord& record, const TestFailure& failure) const {
  std::string text = fmt::format("seed {}{}: {}\n", failure.lowest.seed,
                                 stall_limit_text(failure.max_stall_ms), failure.lowest.message);
  const size_t hidden = failure.stalls.size() - failure.foremost_stalls.size();
  if (hidden > 0) text += fmt::format("({} not shown: see --json)\n", count_text(hidden, "stall"));
  for (const std::string& stall : failure.foremost_stalls) text += stall + "\n";
  if (failure.kind == FailureKind::kUndecided && !failure.evidence.empty())
    text += failure.evidence + "\n";
  if (record.status() == TestStatus::kAlwaysFails ||
      (failure.needs_others() && failure.kind == FailureKind::kNoStall)) {
    text += end_of_output(failure.output);
    if (!failure.record_failure.empty()) text += failure.record_failure + "\n";
  } else {
    for (const std::string& note : failure.notes) text += note + "\n";
  }
  const std::string shrunk = repeat_shrunk(failure);
  if (!shrunk.empty()) return text + fmt::format("repeat: {}\n", shrunk);
  if (record.test.is_built)
    text += "This command runs the test as it was built now, and not after an edit.\n";
  return text + fmt::format("repeat: {}\n", repeat_seed(record, failure));
}

std::string SuiteReport::details(const TestRecord& record) const {
  const std::string cause = message_of_test(record);
  if (!record.finding()) return cause.empty() ? "" : std::string(without_blanks(cause)) + "\n";
  if (record.difference || (record.failures.size() < 2 && record.status() != TestStatus::kFlaky))
    return details(record, first_failure(record));
  std::string text;
  for (const TestFailure& failure : record.failures) {
    text +=
        fmt::format("{}, in {}: {}\n{}",
                    failure.needs_others() ? disturbance_in_words(failure) : kind_in_words(failure),
                    count_text(failure.seeds.size(), "seed"), plain(failure.identity),
                    indented(details(record, failure)));
  }
  return text;
}

std::string SuiteReport::tests_that_need_others() const {
  std::string text;
  size_t count = 0;
  for (const TestRecord& record : records_) {
    if (record.needs.empty() || !record.test.is_together || ++count > kMaxNamesShown) continue;
    text +=
        fmt::format("  {} {} {}\n", record.test.group, record.test.name, needs_in_words(record));
  }
  if (count > kMaxNamesShown) text += "  (more: see --json)\n";
  return count == 0 ? "" : "Tests that fail only alone, and so ran with others:\n" + text + "\n";
}

std::string SuiteReport::text() const {
  std::string text;
  size_t number = 0;  // within the tests of one status
  for (size_t i = 0; i < records_.size(); ++i) {
    const TestRecord& record = records_[i];
    const TestStatus status = record.status();
    if (status == TestStatus::kPassed) break;
    number = i > 0 && records_[i - 1].status() == status ? number + 1 : 1;
    if (number == 1)
      text += fmt::format("{}{}\n", i > 0 ? "\n" : "", words_of_status(status).heading);
    const std::string result = result_in_words(record);
    const std::string more = details(record);
    if (more.empty() && number > kMaxNamesShown) {
      if (number == kMaxNamesShown + 1) text += "  (more: see --json)\n";
      continue;
    }
    text += fmt::format("  {}{} {}{}{}\n{}",
                        status == TestStatus::kFlaky ? fmt::format("{}. ", number) : "",
                        record.test.group, record.test.name, result.empty() ? "" : ": ", result,
                        more.empty() ? "" : indented(indented(indented(more))));
  }
  text += (text.empty() ? "" : "\n") + tests_that_need_others();
  for (const auto& [name, cause] : together_.unjudged) {
    text += fmt::format(
        "Inconclusive: the tests of {} could not be judged together: {}. With --alone, only the "
        "tests alone count.\n",
        plain(name), plain(cause));
  }
  for (const std::string& warning : together_.warnings)
    text += fmt::format("Warning: {}.\n", plain(warning));
  return text + summary() + ".\n";
}

Json SuiteReport::failure_json(const TestRecord& record, const TestFailure& failure) const {
  return {{"identity", failure.identity},
          {"failing_seeds", failure.seeds},
          {"max_stall_ms", or_null(failure.max_stall_ms > 0, failure.max_stall_ms)},
          {"seed", or_null(record.finding().has_value(), failure.lowest.seed)},
          {"message", failure.lowest.message},
          {"kind", or_null(record.status() <= TestStatus::kDisturbed, to_string(failure.kind))},
          {"evidence", failure.evidence},
          {"shortest_stall_us", or_null(failure.shortest_stall_us > 0, failure.shortest_stall_us)},
          {"stalls", failure.stalls},
          {"notes", failure.notes},
          {"output", failure.output},
          {"with",
           json_of_names(failure.call ? failure.call->others : std::vector<runners::TestName>())},
          {"reproducer", failure.reproducer},
          {"repeat_seed", record.finding() ? repeat_seed(record, failure) : ""},
          {"repeat_shrunk", repeat_shrunk(failure)}};
}

std::string SuiteReport::json() const {
  Json tests = Json::array();
  for (const TestRecord& record : records_) {
    Json test{{"group", record.test.group},
              {"name", record.test.name},
              {"status", words_of_status(record.status()).name},
              {"runs", record.runs},
              {"runs_below_margin", record.runs_below_margin},
              {"runs_together", record.runs_together},
              {"failures_together", record.failures_together},
              {"needs", json_of_names(record.needs)},
              {"rate", failure_rate(record)},
              {"worker_ms", record.time / std::chrono::milliseconds(1)}};
    test.update(failure_json(record, first_failure(record)));
    test["failing_seeds"] = record.failing_seeds;
    test["message"] = message_of_test(record);
    test["failures"] = Json::array();
    for (const TestFailure& failure : record.failures)
      test["failures"].push_back(failure_json(record, failure));
    tests.push_back(std::move(test));
  }
  Json unjudged = Json::array();
  for (const auto& [name, cause] : together_.unjudged)
    unjudged.push_back({{"name", name}, {"message", cause}});
  return dump({{"outcome", name_of_exec_outcome(exit_code())},
               {"message", summary()},
               {"runs_together", together_.runs},
               {"unjudged_batches", unjudged},
               {"warnings", together_.warnings},
               {"tests", tests}});
}

std::string SuiteReport::junit() const {
  std::map<std::string, std::vector<JUnitCase>> groups;
  for (const TestRecord& record : records_) {
    const StatusWords& words = words_of_status(record.status());
    const std::string result = result_in_words(record);
    const bool is_flaky = record.status() == TestStatus::kFlaky;
    groups[record.test.group].push_back(
        {.name = record.test.name,
         .tag = words.junit_tag,
         .type = is_flaky ? to_string(first_failure(record).kind) : words.name,
         .message = result.empty() ? words.counted : result,
         .text = details(record) + first_failure(record).output,
         .time = std::chrono::duration_cast<std::chrono::milliseconds>(record.time)});
  }
  for (const auto& [name, cause] : together_.unjudged) {
    const StatusWords& words = words_of_status(TestStatus::kInconclusive);
    groups[name].push_back({.name = "tests together",
                            .tag = words.junit_tag,
                            .type = words.name,
                            .message = cause,
                            .text = ""});
  }
  std::vector<JUnitSuite> suites;
  for (auto& [group, cases] : groups) suites.push_back({.name = group, .cases = std::move(cases)});
  return junit_document("seedbed exec", suites);
}

}  // namespace seedbed
