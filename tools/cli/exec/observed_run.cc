#include "tools/cli/exec/observed_run.h"

#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>

#include "sim/core/guard.h"
#include "sim/core/stall_event.h"
#include "sim/run/roles/exec_names.h"
#include "tools/cli/common/output_file.h"
#include "tools/cli/common/safe_output.h"
#include "tools/cli/exec/write_back.h"
#include "tools/cli/run/strace_option.h"

namespace seedbed {
namespace {

struct ExecWatcher final : EventSink {
  EventKinds interests() const override { return EventKinds(EventKind::kChoice); }

  void on_event(const TraceEvent& event) override {
    const int value = static_cast<int>(event.value);
    if (event.name == exec_names::kOutput && passes_output_on) {
      const ChildDoor door;
      has_lost_output |= !pass_output_on(value, event.bytes);
    } else if (event.name == exec_names::kOutput) {
      run.output.emplace_back(value, event.bytes);
    } else if (event.name == exec_names::kExit) {
      run.exit_code = WIFEXITED(value) ? WEXITSTATUS(value) : 128 + WTERMSIG(value);
    } else if (event.name == exec_names::kThreads) {
      run.threads = event.bytes;
    } else if (event.name == kStallEvent) {
      run.stalls.emplace_back(event.bytes);
    }
  }

  bool passes_output_on = false;
  bool has_lost_output = false;
  ObservedRun run;
};

}  // namespace

std::vector<std::string> ObservedRun::refused_calls() const {
  using namespace exec_names;
  std::vector<std::string> calls;
  for (const CheckResult& check : result.checks) {
    if (check.name != kSucceeds && check.name != kNoDeadlock && check.name != kWithinLimits)
      continue;
    for (const Fact& refusal : check.facts) calls.push_back(refusal.text);
  }
  return calls;
}

ObservedRun observe_run(const Scenario& scenario, const ObservedRunOptions& options,
                        const ExecArguments& arguments) {
  ExecWatcher watcher;
  watcher.passes_output_on = options.passes_output_on;
  WriteBack files(arguments, scenario.data.directory());
  StraceOption strace(arguments.strace ? std::optional<std::string>("n1") : std::nullopt, scenario);
  watcher.run.result =
      Runner().run(scenario, options.seed, {.watchers = {&watcher}, .script = options.script});
  strace.finish();
  files.finish();
  if (watcher.has_lost_output) throw OutputError("the command's output could not be written");
  return std::move(watcher.run);
}

}  // namespace seedbed
