#include "tools/cli/ci/report_files.h"

#include <fmt/format.h>

#include <cstdio>
#include <filesystem>
#include <set>
#include <system_error>

#include "sim/core/check.h"
#include "sim/driver/files/output_file.h"
#include "tools/cli/ci/annotations.h"
#include "tools/cli/ci/sarif.h"
#include "tools/cli/common/verb.h"

namespace seedbed {

void ReportArguments::add_to(CLI::App& verb) {
  verb.add_option("--junit", junit, "Write the results to FILE as JUnit XML")->type_name("FILE");
  verb.add_option("--sarif", sarif, "Write the findings to FILE as SARIF 2.1.0")->type_name("FILE");
  verb.add_option("--annotations", annotations,
                  "Write the findings to FILE as workflow commands of GitHub Actions. Print the "
                  "file in a step to get annotations")
      ->type_name("FILE");
}

std::string_view ReportArguments::first_given() const {
  if (junit) return "--junit";
  if (sarif) return "--sarif";
  return annotations ? "--annotations" : "";
}

std::vector<ReportPath> ReportArguments::paths() const {
  std::vector<ReportPath> given;
  if (junit) given.push_back({*junit, OutputKind::kJUnit});
  if (sarif) given.push_back({*sarif, OutputKind::kSarif});
  if (annotations) given.push_back({*annotations, OutputKind::kAnnotations});
  return given;
}

ReportArguments ReportArguments::take_streams() {
  ReportArguments streams;
  for (const auto member :
       {&ReportArguments::junit, &ReportArguments::sarif, &ReportArguments::annotations}) {
    std::optional<std::string>& path = this->*member;
    if (path && is_stream_path(*path)) path.swap(streams.*member);
  }
  return streams;
}

void check_report_files(const ReportArguments& arguments) { check_report_paths(arguments.paths()); }

void check_report_paths(const std::vector<ReportPath>& paths) {
  std::set<std::filesystem::path> files;
  for (const auto& [path, kind] : paths) {
    if (path.empty()) throw ConfigError("the name of a report's file is empty");
    std::error_code ignored;
    if (!files.insert(std::filesystem::absolute(path, ignored).lexically_normal()).second) {
      throw ConfigError(fmt::format("{}: each report needs a file of its own", path));
    }
    require_writable(path, kind);
  }
}

void write_report_files(const ReportArguments& arguments, std::string_view junit,
                        const Alerts& alerts, const Program& program) {
  const auto write = [](const std::string& path, OutputKind kind, std::string_view text) {
    std::fflush(stdout);  // the file may be /dev/stdout
    OutputFile file(path, kind);
    file.write(text);
    file.commit();
  };
  if (arguments.junit) write(*arguments.junit, OutputKind::kJUnit, junit);
  if (arguments.sarif) write(*arguments.sarif, OutputKind::kSarif, sarif_log(alerts, program));
  if (arguments.annotations)
    write(*arguments.annotations, OutputKind::kAnnotations, github_annotations(alerts));
}

}  // namespace seedbed
