// The files that a command writes for a build server: --junit, --sarif and --annotations.
//
//   check_report_files(arguments);      // before the work
//   write_report_files(arguments, junit, alerts, program);
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/driver/files/output_kinds.h"
#include "tools/cli/ci/alert.h"
#include "tools/cli/common/context.h"

namespace seedbed {

// As typed.
struct ReportPath {
  std::string path;
  OutputKind kind;
};

struct ReportArguments {
  std::optional<std::string> junit;
  std::optional<std::string> sarif;
  std::optional<std::string> annotations;

  void add_to(CLI::App& verb);
  // The first of the options that was given, such as "--sarif"; empty if none was.
  std::string_view first_given() const;
  // The paths that were given.
  std::vector<ReportPath> paths() const;
  // Removes the paths that are streams, such as /dev/stdout, and returns them.
  ReportArguments take_streams();
};

// Throws ConfigError if a file cannot be written, or if two options name the same file.
void check_report_files(const ReportArguments& arguments);
void check_report_paths(const std::vector<ReportPath>& paths);

// Writes the files that were asked for. Throws ConfigError or OutputError, as OutputFile does.
void write_report_files(const ReportArguments& arguments, std::string_view junit,
                        const Alerts& alerts, const Program& program);

}  // namespace seedbed
