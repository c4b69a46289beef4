#include "tools/cli/coverage/code_coverage.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "sim/core/check.h"
#include "sim/driver/files/output_file.h"
#include "sim/os/supervisor/coverage/lcov.h"
#include "sim/report/text.h"
#include "sim/run/plan/subject.h"
#include "tools/cli/ci/report_files.h"

namespace seedbed {
namespace {

struct UncoveredFunction {
  std::string name;
  std::string file;  // empty if unknown
  int line = 0;
};

// By file and name.
std::vector<UncoveredFunction> uncovered_functions(const guest::BinaryCoverage& binary) {
  std::vector<UncoveredFunction> functions;
  for (const auto& [file, source] : binary.sources) {
    for (const auto& [name, function] : source.functions) {
      if (!function.has_run) functions.push_back({name, file, function.line});
    }
  }
  return functions;
}

void add_coverage_count(Page& page, std::string_view label, const guest::CoverageCount& count) {
  if (count.total == 0) return;
  page.line(fmt::format("    {:<11}{} of {} ({}%)", label, count_text(count.ran),
                        count_text(count.total), 100 * count.ran / count.total));
}

void add_uncovered_functions(Page& page, const guest::BinaryCoverage& binary) {
  for (const auto& [name, file, line] : uncovered_functions(binary)) {
    page.line(fmt::format("    never ran  {}{}", plain(name),
                          file.empty() ? "" : fmt::format(" at {}:{}", plain(file), line)));
  }
  const uint64_t unnamed = binary.unnamed_functions.total - binary.unnamed_functions.ran;
  if (unnamed > 0)
    page.line(fmt::format("    never ran  {} without a name", count_text(unnamed, "function")));
}

Json coverage_count_json(const guest::CoverageCount& count) {
  return {{"ran", count.ran}, {"total", count.total}};
}

std::string names_of_binaries(const std::vector<std::string>& paths) {
  constexpr size_t kListWidth = 300;
  std::vector<std::string> names;
  for (const std::string& path : paths) names.push_back(std::filesystem::path(path).filename());
  return list_text(names, kListWidth);
}

}  // namespace

CodeCoverage::CodeCoverage(CoverageArguments arguments, const std::vector<Scenario>& scenarios)
    : arguments_(std::move(arguments)) {
  if (!is_wanted()) return;
  for (const Scenario& scenario : scenarios) {
    if (!subject_of(scenario).is_users_code) notes_.push_back(scenario.name + " runs no programs");
  }
  if (!notes_.empty() && notes_.size() == scenarios.size()) {
    throw ConfigError(fmt::format("{} measures the code of programs, and {}",
                                  arguments_.first_given(), notes_.front()));
  }
  for (const std::string& binary : arguments_.binaries) {
    if (binary.empty()) throw ConfigError("--cover: the name of the binary is empty");
    patterns_.emplace_back(binary);
  }
  if (arguments_.lcov) check_report_paths({{*arguments_.lcov, OutputKind::kLcov}});
}

guest::BlockWatcher* CodeCoverage::start() {
  if (is_wanted()) collector_ = std::make_shared<guest::BlockCollector>(patterns_);
  return collector_.get();
}

void CodeCoverage::finish(uint64_t stored_runs) {
  if (collector_ == nullptr) return;
  const guest::CollectedBlocks collected = collector_->finish();
  if (stored_runs > 0) {
    notes_.push_back(
        fmt::format("only new runs are covered, not the {} from the store: add --store none",
                    count_text(stored_runs, "run")));
  }
  for (const guest::WatchedBinary& watched : collected.binaries) {
    guest::BinaryCoverage binary = guest::coverage_of(watched);
    if (!binary.obstacle.empty()) {
      notes_.push_back(fmt::format("{} was not measured: {}", binary.path, binary.obstacle));
      continue;
    }
    if (binary.lines.total == 0) {
      notes_.push_back(binary.path +
                       " has no line information, which LCOV needs: build it with -g, and do not "
                       "strip it");
    }
    binaries_.push_back(std::move(binary));
  }
  note_unmeasured(collected);
  // Repeating a finished hunt must not erase its coverage.
  writes_lcov_ = arguments_.lcov && (stored_runs == 0 || !collected.loaded.empty());
  if (arguments_.lcov && !writes_lcov_) notes_.push_back(*arguments_.lcov + " was not written");
}

void CodeCoverage::note_unmeasured(const guest::CollectedBlocks& collected) {
  if (collected.is_incomplete)
    notes_.emplace_back("the figures are too low, because a worker could not get shared memory");
  for (const std::string& command : collected.unsupervised) {
    notes_.push_back(
        fmt::format("`{}` ran without the supervisor, and those runs are not covered: use --level "
                    "supervised, in virtual time",
                    command));
  }
  const std::vector<std::string>& loaded = collected.loaded;
  if (loaded.empty()) {
    notes_.emplace_back("no program ran under the supervisor");
    return;
  }
  for (const std::string& path : collected.interpreters)
    notes_.push_back(path + " is an interpreter: the code that it runs is not measured");
  for (const guest::BinaryPattern& pattern : patterns_) {
    const auto matches = [&](const std::string& path) { return pattern.matches(path); };
    if (std::any_of(loaded.begin(), loaded.end(), matches)) continue;
    notes_.push_back(fmt::format("--cover {} matches none of the loaded binaries: {}",
                                 pattern.text(), names_of_binaries(loaded)));
  }
  if (patterns_.empty() && collected.binaries.empty()) {
    notes_.push_back("none of the loaded binaries is measured unless --cover names it: " +
                     names_of_binaries(loaded));
  }
}

std::string CodeCoverage::text() const {
  if (!is_wanted()) return "";
  Page page;
  page.blank();
  page.line("code coverage");
  for (const guest::BinaryCoverage& binary : binaries_) {
    page.line("  " + plain(binary.path));
    add_coverage_count(page, "lines", binary.lines);
    add_coverage_count(page, "functions", binary.functions);
    add_coverage_count(page, "blocks", binary.blocks);
    if (arguments_.uncovered) add_uncovered_functions(page, binary);
  }
  for (const std::string& note : notes_) page.item("note", plain(note));
  if (writes_lcov_) page.verbatim("written", plain(*arguments_.lcov));
  return page.take();
}

void CodeCoverage::add_to(Json& report) const {
  if (!is_wanted()) return;
  Json binaries = Json::array();
  for (const guest::BinaryCoverage& binary : binaries_) {
    binaries.push_back({{"path", binary.path},
                        {"lines", coverage_count_json(binary.lines)},
                        {"functions", coverage_count_json(binary.functions)},
                        {"blocks", coverage_count_json(binary.blocks)}});
    if (!arguments_.uncovered) continue;
    Json& uncovered = binaries.back()["uncovered"] = Json::array();
    for (const auto& [name, file, line] : uncovered_functions(binary))
      uncovered.push_back({{"function", name}, {"file", file}, {"line", line}});
  }
  report["code_coverage"] = {{"binaries", std::move(binaries)},
                             {"notes", notes_},
                             {"lcov", writes_lcov_ ? Json(*arguments_.lcov) : Json(nullptr)}};
}

void CodeCoverage::write_lcov() {
  if (!writes_lcov_) return;
  writes_lcov_ = false;
  OutputFile file(*arguments_.lcov, OutputKind::kLcov);
  file.write(guest::lcov_text(binaries_));
  file.commit();
  writes_lcov_ = true;
}

}  // namespace seedbed
