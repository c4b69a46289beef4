#include "sim/driver/flaky/observed_run.h"

#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>

#include "sim/core/guard.h"
#include "sim/core/stall_event.h"
#include "sim/driver/files/output_file.h"
#include "sim/driver/files/write_back.h"
#include "sim/os/supervisor/strace/strace.h"
#include "sim/run/roles/exec_names.h"
#include "sim/run/roles/scenario_inputs.h"

namespace seedbed {
namespace {

struct ExecWatcher final : EventSink {
  EventKinds interests() const override { return EventKinds(EventKind::kChoice); }

  void on_event(const TraceEvent& event) override {
    const int value = static_cast<int>(event.value);
    if (event.name == exec_names::kOutput && pass_output_on) {
      const ChildDoor door;
      has_lost_output |= !pass_output_on(value, event.bytes);
    } else if (event.name == exec_names::kOutput) {
      run.output.emplace_back(value, event.bytes);
    } else if (event.name == exec_names::kExit) {
      run.exit_code = WIFEXITED(value) ? WEXITSTATUS(value) : 128 + WTERMSIG(value);
    } else if (event.name == exec_names::kThreads) {
      run.threads = event.bytes;
    } else if (event.name == exec_names::kTestReport) {
      run.test_report = event.bytes;
    } else if (event.name == kStallEvent) {
      if (event.id != 0) run.users_stalls.insert(run.stalls.size());
      run.stalls.emplace_back(event.bytes);
    }
  }

  decltype(RunDisplay::pass_output_on) pass_output_on;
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

std::vector<std::string> ObservedRun::foremost_stalls(size_t count) const {
  std::set<size_t> positions;
  for (auto own = users_stalls.rbegin(); own != users_stalls.rend() && positions.size() < count;
       ++own)
    positions.insert(*own);
  for (size_t end = stalls.size(); end > 0 && positions.size() < count; --end)
    positions.insert(end - 1);
  std::vector<std::string> sentences;
  sentences.reserve(positions.size());
  for (const size_t position : positions) sentences.push_back(stalls[position]);
  return sentences;
}

std::string ObservedRun::printed(int descriptor) const {
  std::string text;
  for (const auto& [target, bytes] : output) {
    if (descriptor == 0 || descriptor == target) text += bytes;
  }
  return text;
}

ObservedRun observe_run(Scenario scenario, uint64_t seed, const run::Script* script,
                        const RunDisplay& display) {
  ExecWatcher watcher;
  watcher.pass_output_on = display.pass_output_on;
  WriteBack files(display.write_back, scenario.data.directory());
  guest::Strace strace("n1");
  ProgramInputs& inputs = own_inputs(scenario);
  inputs.keep_files = files.observer();
  if (display.has_strace) inputs.strace = &strace;
  watcher.run.result = Runner().run(scenario, seed, {.watchers = {&watcher}, .script = script});
  files.finish();
  if (watcher.has_lost_output) throw OutputError("the command's output could not be written");
  return std::move(watcher.run);
}

}  // namespace seedbed
