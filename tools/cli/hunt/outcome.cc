#include "tools/cli/hunt/outcome.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/check.h"
#include "sim/driver/examples/trials.h"
#include "sim/driver/files/output_file.h"
#include "tools/cli/hunt/alerts.h"
#include "tools/cli/hunt/examples.h"
#include "tools/cli/hunt/extremes.h"
#include "tools/cli/hunt/finding_report.h"
#include "tools/cli/hunt/junit.h"
#include "tools/cli/hunt/page.h"
#include "tools/cli/hunt/pages.h"
#include "tools/cli/hunt/record.h"

namespace seedbed {
namespace {

int exit_code_of(const Hunt& hunt) {
  if (is_idle_shard(hunt) && !has_failed(hunt.result)) return kExitExpected;
  return exit_code(classify(hunt.result, hunt.gaps_are_warnings));
}

}  // namespace

HuntOutcome::HuntOutcome(const HuntArguments& arguments)
    : arguments_(arguments), page_(arguments.html, arguments.json) {
  std::vector<ReportPath> paths = arguments.reports.paths();
  if (arguments.coverage.lcov) paths.push_back({*arguments.coverage.lcov, OutputKind::kLcov});
  check_report_paths(paths);
}

void HuntOutcome::require_writable(const Hunt& hunt) const {
  if (is_guided(hunt) || std::ranges::any_of(hunt.options.scenarios, has_examples)) {
    require_record_folder(arguments_);
  } else if (arguments_.shrink && !arguments_.record) {
    throw ConfigError("--shrink requires --record");
  } else if (arguments_.pages && !arguments_.record) {
    throw ConfigError("--pages requires --record");
  }
}

int HuntOutcome::publish(Hunt& hunt, const Context& context, CodeCoverage coverage) {
  const HuntArguments& arguments = arguments_;
  if (!hunt.result.failure.empty()) {
    // The user's programs may be why a search among example requests has failed.
    const bool is_of_search = std::ranges::any_of(
        hunt.searches, [](const auto& search) { return !search.second.failure().empty(); });
    fmt::print(stderr, "{}: {}: {}\n", context.program.name,
               is_of_search ? "error" : kind_of_failure(hunt.result.failure), hunt.result.failure);
  }
  if (!hunt.result.store_failure.empty()) {
    fmt::print(stderr, "{}: error: {}\n", context.program.name, hunt.result.store_failure);
  }
  write_reproducers(hunt, arguments, context);
  if (!arguments.json) shrink_first_finding(hunt, arguments, context);
  // The terminal shows the report of one finding, and the files for CI those of all groups.
  constexpr size_t kMaxReports = 20;
  const bool has_files = !arguments.reports.first_given().empty();
  const size_t reports = has_files ? kMaxReports : arguments.json && !arguments.html ? 0 : 1;
  for (const Group& group : shown_groups_of(hunt)) {
    if (hunt.reports.size() == reports) break;
    const CampaignFinding& first = *group.first;
    hunt.reports[{first.scenario, first.seed, first.message}] =
        report_of_finding(hunt, first, context);
  }
  OutputAttempts outputs;
  const auto write_reports = [&](const ReportArguments& paths) {
    if (paths.first_given().empty()) return true;
    Alerts alerts = alerts_of(hunt, arguments.pages, context);
    alerts.exit_code = exit_code_of(hunt);
    return outputs.attempt(
        [&] { write_report_files(paths, junit_xml(hunt, context), alerts, context.program); });
  };
  // The report names the files, so they come before it. A stream may be the report's own.
  ReportArguments files = arguments.reports;
  const ReportArguments streams = files.take_streams();
  if (write_reports(files)) {
    for (const auto& [path, kind] : files.paths()) hunt.files.push_back(shell_word(path));
  }
  outputs.attempt([&] { coverage.write_lcov(); });
  if (arguments.json) {
    Json json = hunt_json(hunt, hunt.options.revision);
    if (arguments.extremes) json["extremes"] = extremes_json(hunt);
    coverage.add_to(json);
    fmt::print("{}", dump(json));
  } else {
    fmt::print("{}{}{}", hunt_text(hunt, arguments.details, context),
               arguments.extremes ? extremes_text(hunt) : "", coverage.text());
  }
  write_reports(streams);
  if (arguments.html) outputs.attempt([&] { page_.write(hunt_page(hunt, context)); });
  if (arguments.record || arguments.shrink || arguments.pages)
    record_findings(hunt, arguments, context);
  if (arguments.pages) write_pages_of_findings(hunt, context);
  outputs.finish();
  return exit_code_of(hunt);
}

}  // namespace seedbed
