// DebuggedRun: a recorded run that is repeated up to some moment, for gdb or for a command inside a
// node.
#pragma once

#include <functional>
#include <string>

#include "sim/core/arena/arena.h"
#include "sim/run/recheck.h"
#include "sim/run/run.h"
#include "tools/cli/common/context.h"

namespace seedbed {

struct DebuggedFile {
  std::string name;  // a trace, a bundle, or a reproducer by path or name
  std::vector<std::string> overlays = {};
};

struct DebuggedRun {
  std::string path;
  RecordedRun recorded;
  std::string trace = {};  // empty if the file is a reproducer
  uint64_t hash = 0;       // of a reproducer's recorded run

  RunOptions options(EventSink& watcher) const {
    return {.watchers = {&watcher}, .script = recorded.script ? &*recorded.script : nullptr};
  }
};

// Calls a function at each event, outside the run's memory.
class EachEvent final : public EventSink {
 public:
  explicit EachEvent(std::function<void(const TraceEvent&)> action) : action_(std::move(action)) {}
  void on_event(const TraceEvent& event) override {
    const RunArena::Outside outside;
    action_(event);
  }

 private:
  std::function<void(const TraceEvent&)> action_;
};

// Throws ConfigError.
DebuggedRun load_debugged_run(const DebuggedFile& file, const Context& context);

// Warns on stderr unless the replay with `trace` and `result` is the recorded run up to `event`.
void warn_if_another_run(const DebuggedRun& run, const std::string& trace, const RunResult& result,
                         EventIndex event, const Context& context);

}  // namespace seedbed
