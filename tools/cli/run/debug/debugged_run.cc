#include "tools/cli/run/debug/debugged_run.h"

#include <fmt/format.h>

#include "sim/driver/files/reproducer_files.h"
#include "sim/driver/load/named_programs.h"
#include "sim/report/text.h"
#include "sim/run/plan/subject.h"
#include "sim/trace/diff.h"
#include "tools/cli/common/reproducers.h"

namespace seedbed {

DebuggedRun load_debugged_run(const DebuggedFile& file, const Context& context) {
  DebuggedRun run{.path = find_reproducer(file.name, context)};
  std::string content = read_run_file(run.path);
  if (!std::filesystem::is_regular_file(run.path))
    throw ConfigError(
        fmt::format("{}: --debug-at and --inside need a file that can be read twice", file.name));
  if (looks_like_reproducer(content)) {
    const Reproducer reproducer = prepare_replay(parse_stored(run.path, content, context.protocols),
                                                 RepeatRecordedRun{file.overlays}, context.driver())
                                      .reproducer;
    run.recorded = {
        .scenario = reproducer.scenario, .seed = reproducer.seed, .script = reproducer.script};
    run.hash = reproducer.trace_hash;
  } else {
    run.trace = std::move(content);
    TraceReader reader(run.trace, run.path);
    run.recorded = prepare_replay(reader, context.protocols);
  }
  require_servers(run.recorded.scenario, run.path);
  return run;
}

void warn_if_another_run(const DebuggedRun& run, const std::string& trace, const RunResult& result,
                         EventIndex event, const Context& context) {
  for (const std::string& line : result.stale) {
    fmt::print(stderr, "{}: warning: {} is stale, this line matches nothing: {}\n",
               context.program.name, run.path, plain(line));
  }
  if (run.hash != 0 && run.hash != result.trace_hash &&
      subject_of(run.recorded.scenario).is_users_code) {
    fmt::print(stderr, "{}: warning: this is another run than {} has recorded; `replay` says why\n",
               context.program.name, run.path);
  }
  if (run.trace.empty()) return;
  const auto divergence = diff_traces({run.trace, run.path}, {trace, "the replay"});
  if (!divergence || divergence->position > number(event)) return;
  fmt::print(stderr, "{}: warning: the replay differs from {} from event {} on\n",
             context.program.name, run.path, divergence->position);
}

}  // namespace seedbed
