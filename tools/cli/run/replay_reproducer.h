// The part of `seedbed replay` for reproducers and bundles; replay.cc has that for traces.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/driver/files/output_file.h"
#include "sim/run/run.h"
#include "tools/cli/common/context.h"

namespace seedbed {

// As typed.
struct ReplayArguments {
  std::string typed;  // a file, or the name of a kept reproducer
  std::string trace;  // the file that it names, which may be a reproducer
  std::optional<std::string> new_trace;
  std::optional<std::string> html;
  std::optional<std::string> keep_files;
  std::optional<std::string> strace;
  std::vector<std::string> overlays;
  bool details = false;
  bool json = false;
};

// `content` is the reproducer's text. `trace` may be null. Blocks, and returns the exit code.
int replay_reproducer(const ReplayArguments& arguments, const std::string& content,
                      OutputFile* trace, const Context& context);

// Lines of a report.
std::string labelled_lines(std::string_view label, const std::vector<std::string>& lines);
std::string stale_text(const Scenario& scenario, const RunResult& result);

}  // namespace seedbed
