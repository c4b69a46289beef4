// The page that --html writes about a run.
//
//   write_run_page("run.html", scenario, 42, context, {.reproduce = "seedbed run ... --seed 42"});
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "sim/driver/files/output_file.h"
#include "sim/os/process/stderr_tap.h"
#include "sim/run/scenario.h"
#include "sim/run/script.pb.h"
#include "sim/run/verdict.h"
#include "tools/cli/common/context.h"
#include "tools/cli/common/json.h"

namespace seedbed {

struct PageOptions {
  const run::Script* script = nullptr;  // that the run follows, if any
  std::string reproduce;                // the command that gives the run again
  Json explanation;  // for the view "Why" (`Explanation` in web/src/data.ts); null: none
};

// Runs the scenario with that seed, and writes its page. With a script, `scenario` is the resolved
// one of the reproducer. Throws ConfigError or OutputError if the file cannot be written.
RunResult write_run_page(const std::string& path, const Scenario& scenario, uint64_t seed,
                         const Context& context, const PageOptions& options);

// Implements --html for a command that makes the run itself. Without a path it does nothing.
class PageFile {
 public:
  // Throws ConfigError at once if the file cannot be written. Unless `quiet`, writing the page
  // prints a line with its path.
  PageFile(const std::optional<std::string>& path, bool quiet);

  // Give the result to the run: the page then also has what programs wrote to stderr
  // outside the trace. Null without a path.
  StderrTap* stderr_tap() { return file_ == nullptr ? nullptr : &stderr_; }

  // The page of a run that is over. `scenario` is resolved, and `trace` has the run's trace.
  void write(const Scenario& scenario, const RunResult& result, std::string_view trace,
             const Context& context, const PageOptions& options);
  // Any page, by its data.
  void write(const Json& data);

 private:
  std::unique_ptr<OutputFile> file_;
  bool quiet_;
  StderrTap stderr_;
};

// Masks the values of secrets in all texts of a page's data.
void mask_secrets_in(Json& data);

// The command that replays a trace or a reproducer, from any directory.
std::string replay_command(const std::string& path, const Context& context);

}  // namespace seedbed
