#include "tools/cli/run/regress.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/driver/cycle.h"
#include "sim/driver/replay/present_scenario.h"
#include "sim/driver/replay/renewal.h"
#include "sim/explore/reproducer/regress.h"
#include "sim/report/text.h"
#include "sim/run/roles/program_roles.h"
#include "tools/cli/ci/junit_format.h"
#include "tools/cli/ci/paths.h"
#include "tools/cli/ci/report_files.h"
#include "tools/cli/ci/source_line.h"
#include "tools/cli/common/arguments.h"
#include "tools/cli/common/context.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/partial_program.h"
#include "tools/cli/common/reproducers.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/common/verb.h"

namespace seedbed {
namespace {

namespace fs = std::filesystem;

constexpr uint64_t kMaxNearby = 100'000;

// One kept reproducer, and what came of it.
struct RegressRow : KeptResult {
  fs::path file;
  std::string name;  // its path below the directory
  std::string check;
  uint32_t nearby = 0;     // as the user has asked
  std::string recorded{};  // the file that --record has written
  std::chrono::milliseconds time{};
  bool is_renewed = false;
  bool has_failed_renewal = false;     // only the renewed reproducer has the failure of `result`
  std::vector<std::string> renewal{};  // what --renew has changed, or why it has not
};

// "ok", "stale", "failed" or "inconclusive". A stale reproducer of programs can be ok.
std::string_view outcome(const RegressRow& row) {
  const RegressionResult& result = row.result;
  if (result.inconclusive) return "inconclusive";
  if (row.has_programs && !result.ok) return "failed";
  return result.stale ? "stale" : result.ok ? "ok" : "failed";
}

// What was run in place of the recorded run; empty if nothing has changed.
std::string what_was_run(const RegressRow& row) {
  const RegressionResult& result = row.result;
  if (!result.changed) return "";
  const std::string_view cause =
      row.may_have_other_defaults ? "the scenario or its defaults have changed: ran the present one"
      : result.scenario_changed   ? "the scenario has changed: ran the present one"
      : row.has_other_defaults    ? "Seedbed has other defaults now: ran the present scenario"
      : row.programs_changed      ? "the program has changed: ran it"
                                  : "the run is not the recorded one: ran the program";
  return fmt::format("{} with the recorded faults{}", cause,
                     result.nearby_runs == 0
                         ? ""
                         : " and with " + count_text(result.nearby_runs, "nearby schedule"));
}

// The lines that follow the sentence about a reproducer.
std::vector<std::string> details_of(const RegressRow& row) {
  std::vector<std::string> lines{what_was_run(row), row.remark};
  std::erase(lines, "");
  if (!row.restored.empty())
    lines.push_back("restored the recorded " + join_with(row.restored, ", "));
  lines.insert(lines.end(), row.differences.begin(), row.differences.end());
  lines.insert(lines.end(), row.renewal.begin(), row.renewal.end());
  for (const std::string& gap : row.result.gaps) lines.push_back("warning: " + gap);
  const std::vector<std::string>& stale = row.result.stale_lines;
  // A program's script has a line for each switch of threads.
  const size_t shown = row.has_programs ? std::min<size_t>(stale.size(), 3) : stale.size();
  for (size_t i = 0; i < shown; ++i) lines.push_back("matches nothing: " + stale[i]);
  if (shown < stale.size()) lines.push_back(fmt::format("and {} more", stale.size() - shown));
  return lines;
}

// The command that shows the failure again. The file itself does not if it was found in a nearby
// schedule, or with another scenario or other programs.
std::string command_for(const RegressRow& row, const Context& context) {
  const RegressionResult& result = row.result;
  const std::string program = portable_program(context);
  const std::string file = shell_word(from_current_folder(row.file));
  if (!row.recorded.empty()) return fmt::format("{} replay {}", program, shell_word(row.recorded));
  if (result.nearby_runs == 0 && !result.scenario_changed && !row.is_unusable &&
      !row.has_other_programs && !row.has_other_defaults && !row.has_failed_renewal)
    return fmt::format("{} replay {}", program, file);
  const bool is_far = row.nearby > RegressionOptions().nearby;
  return fmt::format("{} regress {}{}{}{}", program, file, row.has_failed_renewal ? " --renew" : "",
                     is_far ? fmt::format(" --nearby {}", row.nearby) : "",
                     result.failing ? " --record .seedbed/findings" : "");
}

// Empty unless --renew may mend the reproducer, and has not been tried.
std::string command_to_renew(const RegressRow& row, const Context& context) {
  if (!row.result.needs_renewal || !row.renewal.empty()) return "";
  return fmt::format("{} regress --renew {}", portable_program(context),
                     shell_word(from_current_folder(row.file)));
}

// "A: violation; B: expected-weakness": the checks that broke in the run.
std::string broken_checks(const RunResult& run) {
  std::vector<std::string> names;
  for (const CheckResult& check : run.checks) {
    if (check.status == CheckStatus::kPass || check.status == CheckStatus::kInconclusive) continue;
    names.push_back(fmt::format("{}: {}", check.name, to_string(check.status)));
  }
  return join_with(names, "; ");
}

void print_row(const RegressRow& row, const Context& context) {
  const RegressionResult& result = row.result;
  const std::string_view word = result.ok                  ? "ok"
                                : outcome(row) == "failed" ? "FAILED"
                                                           : outcome(row);
  fmt::print("{:6}  {}  {}\n", word, plain(row.name), plain(result.what));
  // A planted bug is meant to break checks, and so may a shrunk run of programs.
  const bool is_meant =
      row.has_programs ? !result.failing : result.ok && !result.run.mutant.empty();
  const std::string broken = is_meant ? "" : broken_checks(result.run);
  if (!broken.empty()) fmt::print("          broken: {}\n", plain(broken));
  for (const std::string& line : details_of(row)) fmt::print("          {}\n", plain(line));
  if (result.failing) fmt::print("          reproduce: {}\n", plain(command_for(row, context)));
  if (const std::string command = command_to_renew(row, context); !command.empty())
    fmt::print("          if its bug is fixed, renew it: {}\n", plain(command));
  std::fflush(stdout);
}

Json row_json(const RegressRow& row) {
  const RegressionResult& result = row.result;
  Json checks = Json::array();
  for (const CheckResult& check : result.run.checks) {
    checks.push_back({{"name", check.name}, {"status", to_string(check.status)}});
  }
  Json json{{"file", row.name},
            {"outcome", outcome(row)},
            {"what", result.what},
            {"stale_lines", result.stale_lines},
            {"verdict", verdict_name(result.run)},
            {"checks", std::move(checks)},
            {"drawn", result.run.drawn},
            {"ok", result.ok},
            {"stale", result.stale},
            {"needs_renewal", result.needs_renewal},
            {"renewed", row.is_renewed},
            {"renewal", row.renewal}};
  if (!row.has_programs) return json;
  if (result.failing) json = with_diagnosis(std::move(json), result.run.diagnosis);
  json["changed"] = result.changed;
  json["scenario_changed"] = result.scenario_changed;
  json["programs_changed"] = row.programs_changed;
  json["other_failure"] = result.is_other_failure;
  json["restored_variables"] = row.restored;
  json["nearby_runs"] = result.nearby_runs;
  json["warnings"] = result.gaps;
  if (!row.remark.empty()) json["remark"] = row.remark;
  if (!row.recorded.empty()) json["reproducer"] = row.recorded;
  return json;
}

Alert regression_alert(const RegressRow& row, const Context& context) {
  const RegressionResult& result = row.result;
  Alert alert{.rule = row.check.empty() ? "regression" : row.check,
              .kind = std::string(outcome(row)),
              .subject = row.name,
              .file = from_repository(row.file.string()),
              .is_error = !result.inconclusive,
              .message = result.what,
              .reproduce = command_for(row, context),
              .reproducer = row.recorded};
  if (alert.kind == "stale") alert.message = "the reproducer is stale; " + alert.message;
  if (result.inconclusive) alert.message = "inconclusive: " + alert.message;
  for (const std::string& line : details_of(row)) alert.message += "\n" + line;
  if (const std::string command = command_to_renew(row, context); !command.empty())
    alert.message += "\nIf its bug is fixed, renew it: " + command;
  if (result.failing) {
    alert.source = source_line_of(result.run.reason_check, result.run.diagnosis,
                                  result.failing->scenario.data);
  }
  return alert;
}

// It is an error, and not a failure, if the reproducer no longer tests what it was kept for.
JUnitCase regression_case(const RegressRow& row, const Alert& alert) {
  if (row.result.ok) return {.name = row.name, .time = row.time};
  return {
      .name = row.name,
      .tag = alert.kind == "failed" && !row.is_unusable ? "failure" : "error",
      .type = alert.kind,
      .message = fmt::format("{}. Reproduce: {}", alert.message.substr(0, alert.message.find('\n')),
                             alert.reproduce),
      .text = source_text(alert.source) + body_of(alert),
      .time = row.time};
}

// Whoever reads a green build must learn if it has replayed none of the project's reproducers.
std::string heading(const fs::path& directory, size_t files, bool built_in,
                    const Context& context) {
  const std::string count = count_text(files, "reproducer");
  if (!built_in) return fmt::format("Replaying {} in {}", count, directory.string());
  const std::string& name = context.program.name;
  return fmt::format("Replaying {}'s own {}, not yours: there is no {} or {} here. They are in {}",
                     name == Program().name ? "Seedbed" : name, count, kUsersReproducers,
                     kProjectReproducers, directory.string());
}

// Writes the failing run of the row into `folder`, under the name of its reproducer.
void record_failing_run(const fs::path& folder, RegressRow& row) {
  const fs::path path = folder / row.name;
  std::error_code error;
  if (fs::equivalent(path, row.file, error))
    throw ConfigError(fmt::format("--record would replace {}: name another folder", path.string()));
  row.recorded = path.string();
  if (row.result.failing) row.recorded = Cycle::keep(*row.result.failing, path);
}

// The row then has the result of the renewed reproducer, unless that has shown nothing either.
void renew_file(Cycle& cycle, const StoredReproducer& stored, RegressRow& row) try {
  if (!row.result.needs_renewal) {
    if (!row.result.ok) row.renewal = {"not renewed, because a renewal would not mend this"};
    return;
  }
  Renewal renewal = renew(cycle, stored, {.nearby = row.nearby});
  if (!renewal.kept.result.ok && !renewal.kept.result.failing) {
    row.renewal = {"not renewed, because the result would still be: " + renewal.kept.result.what};
    return;
  }
  static_cast<KeptResult&>(row) = std::move(renewal.kept);
  row.is_renewed = row.result.ok;
  row.has_failed_renewal = !row.is_renewed;
  row.renewal = {row.is_renewed ? "renewed: commit the file again"
                                : "not renewed, because it fails after these changes:"};
  row.renewal.insert(row.renewal.end(), renewal.changes.begin(), renewal.changes.end());
  if (row.is_renewed && row.has_programs) {
    row.renewal.emplace_back(
        "no run has shown that its new form provokes the bug: undo the fix once to check that");
  }
} catch (const ConfigError& error) {
  row.renewal = {std::string("not renewed: ") + error.what()};
}

RegressRow check_file(Cycle& cycle, const fs::path& file, const fs::path& directory,
                      uint32_t nearby, const RegressArguments& arguments) {
  const auto began = std::chrono::steady_clock::now();
  const StoredReproducer stored = read_stored(file, cycle.context().protocols);
  RegressRow row{cycle.replay(stored, {.nearby = nearby}), file,
                 file == directory ? file.filename() : file.lexically_relative(directory),
                 stored.reproducer.check, nearby};
  if (arguments.renew && !interrupted()) renew_file(cycle, stored, row);
  row.time =
      std::chrono::round<std::chrono::milliseconds>(std::chrono::steady_clock::now() - began);
  return row;
}

int exit_code_of_rows(const std::vector<RegressRow>& rows) {
  if (interrupted()) return kExitInterrupted;
  int code = kExitExpected;
  for (const RegressRow& row : rows) {
    const int own = row.is_unusable ? kExitUsage : exit_code(classify(row.result));
    if (own == kExitFinding) return own;
    code = std::max(code, own);
  }
  return code;
}

// A gap does not fail the reproducer. The hunt that follows in CI reports it as well.
void add_gaps_of_row(const RegressRow& row, JUnitSuite& suite, Alerts& alerts) {
  if (row.result.gaps.empty()) return;
  const std::string text = join_with(row.result.gaps, "\n");
  suite.cases.push_back({.name = row.name + ": coverage",
                         .tag = "skipped",
                         .type = "incomplete",
                         .message = row.result.gaps.front(),
                         .text = text});
  alerts.all.push_back({.rule = "coverage",
                        .kind = "coverage",
                        .subject = row.name,
                        .file = from_repository(row.file.string()),
                        .is_error = false,
                        .message = text});
  alerts.warnings.push_back(fmt::format("{}: incomplete: {}", row.name, text));
}

void write_regress_reports(const std::vector<RegressRow>& rows, const ReportArguments& reports,
                           const Context& context) {
  if (reports.first_given().empty()) return;
  JUnitSuite suite{.name = "regressions", .properties = {{"revision", context.program.revision}}};
  Alerts alerts{.exit_code = exit_code_of_rows(rows)};
  for (const RegressRow& row : rows) {
    const Alert alert = regression_alert(row, context);
    suite.cases.push_back(regression_case(row, alert));
    add_gaps_of_row(row, suite, alerts);
    if (row.result.changed) suite.properties.emplace_back(row.name, what_was_run(row));
    if (!row.result.ok) alerts.all.push_back(alert);
    if (row.result.inconclusive) alerts.warnings.push_back(row.name + ": " + alert.message);
    if (row.is_unusable) alerts.failure = row.name + ": " + alert.message;
  }
  if (interrupted()) {
    alerts.failure = "regress was interrupted";
    suite.cases.push_back({.name = "runs to its end",
                           .tag = "error",
                           .type = "interrupted",
                           .message = alerts.failure});
  }
  write_report_files(reports, junit_document(context.program.name + " regress", {suite}), alerts,
                     context.program);
}

// A partial program gets the protocols of all reproducers before it prints the first result.
void require_protocols_of(const std::vector<fs::path>& files, const Context& context) {
  if (context.program.other_protocols.empty()) return;
  for (const fs::path& file : files) {
    try {
      present_scenario(read_stored(file, context.protocols).reproducer, context.driver());
    } catch (const ConfigError& error) {  // any other error is reported in the file's turn
      require_linked(error, context.program);
    }
  }
}

struct RegressFiles {
  fs::path directory;  // the names in the report count from here
  std::vector<fs::path> files;
  bool is_built_in = false;
};

RegressFiles files_to_regress(const RegressArguments& arguments, const Context& context) {
  const auto files_in = [](const fs::path& path) {
    std::error_code error;
    std::vector<fs::path> files = fs::is_regular_file(path, error)
                                      ? std::vector{path}
                                      : reproducers_in(path, SubFolders::kSearched, error);
    if (error) throw ConfigError(fmt::format("{}: {}", path.string(), error.message()));
    return files;
  };
  if (arguments.directory) return {*arguments.directory, files_in(*arguments.directory)};
  if (!fs::is_directory(kUsersReproducers)) {
    const fs::path kept = kept_reproducers(context);
    if (!fs::is_directory(kept)) return {kUsersReproducers, {}};
    return {kept, files_in(kept), kept != kProjectReproducers};
  }
  std::vector<fs::path> files = files_in(kUsersReproducers);
  if (!fs::is_directory(kProjectReproducers)) return {kUsersReproducers, files};
  for (const fs::path& file : files_in(kProjectReproducers)) files.push_back(file);
  return {".", files};
}

}  // namespace

int regress(const RegressArguments& arguments, const Context& context) {
  const auto nearby = static_cast<uint32_t>(
      arguments.nearby ? parse_count("--nearby", *arguments.nearby, 1, kMaxNearby)
                       : RegressionOptions().nearby);
  const auto [directory, files, built_in] = files_to_regress(arguments, context);
  if (files.empty()) {
    fmt::print(stderr, "{}: error: {}: there is no {} file to replay\n", context.program.name,
               directory.string(), kReproducerSuffix);
    return kExitNothing;
  }
  require_protocols_of(files, context);
  check_report_files(arguments.reports);
  const InterruptGuard guard;
  if (!arguments.json)
    fmt::print("{}\n", plain(heading(directory, files.size(), built_in, context)));
  std::fflush(stdout);
  std::vector<RegressRow> rows;
  Json rows_json = Json::array();
  size_t failed = 0;
  Cycle cycle(context.driver());
  for (const fs::path& file : files) {
    if (interrupted()) break;
    RegressRow& row = rows.emplace_back(check_file(cycle, file, directory, nearby, arguments));
    if (arguments.record && row.result.failing) record_failing_run(*arguments.record, row);
    failed += row.result.ok ? 0 : 1;
    rows_json.push_back(row_json(row));
    if (!arguments.json) print_row(row, context);
  }
  if (arguments.json) {
    fmt::print("{}", dump(Json{{"reproducers", files.size()},
                               {"failed", failed},
                               {"files", rows_json},
                               {"directory", directory.string()},
                               {"built_in", built_in},
                               {"interrupted", interrupted()}}));
  } else {
    fmt::print("\n{}, {} failed{}\n", count_text(files.size(), "reproducer"), failed,
               interrupted() ? "; interrupted" : "");
  }
  write_regress_reports(rows, arguments.reports, context);
  return exit_code_of_rows(rows);
}

void add_regress(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<RegressArguments>();
  CLI::App& verb =
      add_verb(app, "regress",
               "Replay saved reproducers, to check that their bugs stay fixed\n"
               "The reproducer of a bug that you have fixed must pass. The reproducer of a planted "
               "bug must fail with that bug switched on, and pass without it.",
               "  seedbed regress findings --junit report.xml\n"
               "  seedbed regress --renew findings/lost.repro\n"
               "  seedbed regress scenarios/regressions --json");
  verb.add_option("DIR", arguments->directory,
                  "A folder of reproducers, or one reproducer [seedbed_reproducers and "
                  "scenarios/regressions]");
  verb.add_flag("--renew", arguments->renew,
                "Rewrite each reproducer that no longer fits, with the present scenario and "
                "requests. One that fails with those is never rewritten");
  start_group(verb, "Your own programs");
  verb.add_option("--nearby", arguments->nearby,
                  fmt::format("If your program or its scenario has changed, also try N schedules "
                              "of faults that resemble the recorded one [{}]",
                              RegressionOptions().nearby))
      ->type_name("N");
  verb.add_option("--record", arguments->record, "Write a reproducer of each failing run to DIR")
      ->type_name("DIR");
  start_group(verb, "Output");
  verb.add_flag("--json", arguments->json, "Print the result as one JSON object");
  arguments->reports.add_to(verb);
  verb.callback(
      [=, &context] { *chosen = [=, &context] { return regress(*arguments, context); }; });
}

}  // namespace seedbed
