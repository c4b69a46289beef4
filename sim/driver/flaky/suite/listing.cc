#include "sim/driver/flaky/suite/listing.h"

#include <fmt/format.h>
#include <unistd.h>

#include "sim/core/check.h"
#include "sim/core/strings.h"
#include "sim/driver/flaky/observed_run.h"
#include "sim/driver/flaky/suite/native_commands.h"
#include "sim/run/text/text_blocks.h"

namespace seedbed {

Listing run_listing(const SuiteTest& all, const SuiteRequest& request) {
  CHECK(all.id.empty());
  Scenario scenario = scenario_of(all, request.scenario);
  set_field(scenario, "options.supervision.stall_percent=0");
  const ObservedRun run = observe_run(scenario, /*seed=*/1, nullptr);
  Listing listing{.lines = split_words(run.printed(STDOUT_FILENO), "\n")};
  if (WorkerJson::accept(run.test_report)) listing.report = WorkerJson::parse(run.test_report);
  if (run.result.verdict != Verdict::kPass)
    listing.error =
        fmt::format("failed: {}\n{}", run.result.reason, indented(last_lines_of(run.printed())));
  return listing;
}

SuiteTest listed_test(const WorkerJson& entry, SuiteTest all) {
  all.group = entry.value("group", all.group);
  all.name = entry.value("name", "");
  all.id = entry.value("id", "");
  all.is_skipped = entry.value("skipped", false);
  if (const std::string error = entry.value("error", ""); !error.empty())
    all.listing_error = "failed:\n" + indented(last_lines_of(error));
  return all;
}

std::vector<SuiteTest> list_with_plugin(const SuiteTest& all, const SuiteRequest& request) {
  const Listing listing = run_listing(all, request);
  if (!listing.report.contains("tests")) {
    throw ConfigError(fmt::format(
        "the collection of {} gave no complete list of tests; it {}", all.runner,
        listing.error.empty() ? "ended without running any, or without loading Seedbed's plugin"
                              : listing.error));
  }
  std::vector<SuiteTest> tests;
  for (const WorkerJson& entry : listing.report["tests"]) tests.push_back(listed_test(entry, all));
  return tests;
}

}  // namespace seedbed
