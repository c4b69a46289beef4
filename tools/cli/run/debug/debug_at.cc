// The run is replayed once to find the event and its node. Then, for a built-in system, gdb starts
// this program again, which traps at the event. For programs, a second run stops at the event, and
// gdb attaches to a process of the node.
#include "tools/cli/run/debug/debug_at.h"

#include <fmt/format.h>
#include <signal.h>

#include <algorithm>
#include <cstdlib>
#include <deque>
#include <exception>
#include <filesystem>
#include <functional>
#include <set>
#include <utility>
#include <vector>

#include "sim/core/arena/arena.h"
#include "sim/driver/files/bundles.h"
#include "sim/os/process/host/file_bytes.h"
#include "sim/os/process/node_programs.h"
#include "sim/os/supervisor/code/debug_information.h"
#include "sim/os/supervisor/guest.h"
#include "sim/report/event_words.h"
#include "sim/report/text.h"
#include "sim/run/recheck.h"
#include "sim/run/suggest.h"
#include "tools/cli/common/event_argument.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/common/trace_file.h"
#include "tools/cli/run/debug/debugged_run.h"
#include "tools/cli/run/debug/gdb_session.h"

namespace seedbed {
namespace {

// Set for the process that gdb starts.
constexpr const char* kUnderGdbVariable = "SEEDBED_UNDER_GDB";

// The event at which the run stops.
struct DebugTarget {
  EventIndex event{};
  NodeId node{};
  std::string node_name;
  std::string sentence;
  bool is_program = false;
};

// Applies --debug-node. In a run with programs, only they can be inspected.
void choose_debugged_node(const DebugArguments& arguments, const std::vector<std::string>& names,
                          const std::set<NodeId>& programs, DebugTarget* target) {
  const Describer describer(names);
  std::vector<std::string> choices;
  choices.reserve(programs.size());
  for (const NodeId node : programs) choices.push_back(describer.name_of(node));
  if (arguments.node) {
    if (programs.empty()) {
      throw ConfigError(
          "--debug-node is for programs: all nodes of this run are in the process that gdb gets");
    }
    const auto found = std::find(names.begin(), names.end(), *arguments.node);
    if (found == names.end())
      throw ConfigError(unknown_name("node", *arguments.node, names, list_text(choices, 80)));
    target->node = NodeId{static_cast<uint32_t>(found - names.begin()) + 1};
  }
  target->node_name = describer.name_of(target->node);
  target->is_program = programs.contains(target->node);
  if (target->is_program || programs.empty()) return;
  throw ConfigError(fmt::format(
      "--debug-at {}: {} runs no program; choose the node to inspect with --debug-node: {}",
      number(target->event), target->node == kWorld ? "the world" : target->node_name,
      list_text(choices, 80)));
}

DebugTarget find_debug_target(const DebuggedRun& run, const DebugArguments& arguments,
                              const Context& context) {
  const std::optional<EventIndex> wanted = parse_event("--debug-at", *arguments.event);
  std::set<NodeId> programs;
  EachEvent survey([&](const TraceEvent& event) {
    if (NodePrograms::of(event.node) != nullptr) programs.insert(event.node);
  });
  std::string trace;
  Runner runner;
  const RunResult result = record_run(
      runner, run.recorded.scenario, run.recorded.seed, {},
      [&](std::string_view bytes) { trace += bytes; }, run.options(survey));
  DebugTarget target{.event = wanted ? *wanted : failure_events("--debug-at", result).back()};
  TraceReader reader(trace, "the replay");
  const std::vector<std::string> names(reader.header().nodes().begin(),
                                       reader.header().nodes().end());
  EventWords words(names, run.recorded.scenario.protocol);
  for (TraceEvent event; target.sentence.empty() && reader.next(&event);) {
    if (event.index == target.event) target.sentence = words.tell(event);
    if (event.kind == EventKind::kInvoke) words.tell(event);  // for the sentence of its return
    target.node = event.node;
  }
  if (target.sentence.empty()) require_event("--debug-at", target.event, reader.events());
  warn_if_another_run(run, trace, result, target.event, context);
  choose_debugged_node(arguments, names, programs, &target);
  return target;
}

Page page_of_target(const DebugTarget& target) {
  Page page;
  page.line(fmt::format("Stopping at event {}", number(target.event)));
  page.item("event", target.sentence);
  page.item("node", plain(target.node_name));
  return page;
}

// gdb stops here, in the stack that emits `event`.
[[gnu::noinline]] void stop_in_debugger(const TraceEvent& event) {
#if defined(__x86_64__)
  asm volatile("int3; nop" : : "r"(&event) : "memory");
#else
  raise(SIGTRAP);
  asm volatile("" : : "r"(&event) : "memory");
#endif
}

// A rehearsal has no watchers, so only the run itself stops.
int replay_under_gdb(const DebuggedRun& run, EventIndex target) {
  EachEvent trap([&](const TraceEvent& event) {
    if (event.index == target) stop_in_debugger(event);
  });
  const RunResult result =
      Runner().run(run.recorded.scenario, run.recorded.seed, run.options(trap));
  fmt::print("The run has ended after {}: {}{}{}\n", count_text(result.events, "event"),
             verdict_name(result), result.reason.empty() ? "" : ": ", plain(result.reason));
  return kExitExpected;
}

void debug_simulation(GdbSession& gdb, const DebuggedRun& run, const DebugTarget& target,
                      const Context& context) {
  Page page = page_of_target(target);
  page.item("in gdb",
            "`bt` shows the stack that emits the event, `continue` goes on, and `run` "
            "starts again");
  if (!guest::has_debug_information(context.executable)) {
    page.item("note",
              "this build has no debug information, so gdb shows no lines or variables. "
              "Build with -g; in Seedbed's source tree:");
    const ProtocolSpec& protocol = *run.recorded.scenario.protocol;
    const std::string program =
        protocol.components.empty() ? "seedbed_with_" + protocol.name : "seedbed";
    page.verbatim("", "cmake --preset dev -DSEEDBED_TESTS=OFF");
    page.verbatim("", "ninja -C build/dev " + program);
    page.verbatim("", fmt::format("build/dev/bin/{} replay ...", program));
  }
  fmt::print(stderr, "{}\n", page.take());
  // Without SIGPROF, TurnWatch does not take a long time of single steps for a hang.
  gdb.run({"-q", "-ex", "handle SIGPROF nopass", "-ex",
           fmt::format("set environment {}=1", kUnderGdbVariable), "-ex", "run"},
          {"--args", context.executable, "replay", std::filesystem::absolute(run.path).string(),
           "--debug-at", std::to_string(number(target.event))});
}

// "4711  python3 node.py"
std::string host_process_text(pid_t process) {
  std::string line = file_bytes(fmt::format("/proc/{}/cmdline", process)).value_or("");
  std::replace(line.begin(), line.end(), '\0', ' ');
  line.erase(line.find_last_not_of(' ') + 1);
  return fmt::format("{}  {}", process, cut(plain(line), 70));
}

// Blocks until gdb has ended, and kills the processes then.
void inspect_processes(GdbSession& gdb, const DebugTarget& target,
                       const std::vector<pid_t>& processes) {
  std::deque<KillOnExit> killers;
  for (const pid_t process : processes) killers.emplace_back(process);
  Page page = page_of_target(target);
  page.verbatim("process", host_process_text(processes.front()));
  for (size_t i = 1; i < processes.size(); ++i)
    page.verbatim(i == 1 ? "others" : "", host_process_text(processes[i]));
  page.item("in gdb", fmt::format("the program is stopped for inspection only, and the run ends "
                                  "when you quit{}",
                                  processes.size() > 1
                                      ? ". For another process: `detach`, `file`, `attach PID`"
                                      : ""));
  if (!guest::has_debug_information(fmt::format("/proc/{}/exe", processes.front()))) {
    page.item("note",
              "the executable has no debug information: compile it with -g, or install "
              "its debug symbols");
  }
  fmt::print(stderr, "{}\n", page.take());
  std::vector<std::string> words{"-q", "-iex", "set may-call-functions off"};
  // Without a root of its own, gdb would take this machine's libraries for those of the bundle.
  if (const std::string folder = folder_for_debugger(); !folder.empty()) {
    for (const char* const setting : {"set sysroot ", "set solib-search-path ", "directory "})
      words.insert(words.end(), {"-iex", setting + folder});
    words.push_back(fmt::format("--se=/proc/{}/exe", processes.front()));
  }
  words.insert(words.end(), {"-p", std::to_string(processes.front())});
  gdb.run(words, {});
}

void debug_program(GdbSession& gdb, const DebuggedRun& run, const DebugTarget& target,
                   const Context& context) {
  std::string problem = "is never reached: this run does not repeat itself";
  bool is_up = false;
  std::exception_ptr failure;  // a watcher must not throw
  EachEvent hand_over([&](const TraceEvent& event) {
    if (event.node == target.node && event.kind == EventKind::kStart) is_up = true;
    if (event.index == target.event) {
      const NodePrograms* programs = NodePrograms::of(target.node);
      const auto processes = programs == nullptr ? std::vector<pid_t>() : programs->freeze();
      problem = !processes.empty() ? ""
                : is_up            ? "finds " + target.node_name + " without a running program"
                                   : "finds " + target.node_name + " down";
      try {
        if (!processes.empty()) inspect_processes(gdb, target, processes);
      } catch (const std::exception&) {
        failure = std::current_exception();
      }
    }
    // The process still exists at the event of its crash.
    if (event.node == target.node && event.kind == EventKind::kCrash) is_up = false;
  });
  Runner().run(run.recorded.scenario, run.recorded.seed, run.options(hand_over));
  if (failure) std::rethrow_exception(failure);
  if (!problem.empty()) {
    throw ConfigError(fmt::format("--debug-at: event {} ({}) {}", number(target.event),
                                  cut(target.sentence, 80), problem));
  }
  fmt::print(stderr, "{}: the run ends at event {}, and all its programs are killed\n",
             context.program.name, number(target.event));
}

}  // namespace

int debug_replay(const DebuggedFile& file, const DebugArguments& arguments,
                 const Context& context) {
  const std::optional<EventIndex> wanted = parse_event("--debug-at", *arguments.event);
  const DebuggedRun run = load_debugged_run(file, context);
  if (wanted && std::getenv(kUnderGdbVariable) != nullptr) return replay_under_gdb(run, *wanted);
  return GdbSession::start(arguments.gdb.value_or("gdb"), [&](GdbSession& gdb) {
    const DebugTarget target = find_debug_target(run, arguments, context);
    (target.is_program ? debug_program : debug_simulation)(gdb, run, target, context);
  });
}

}  // namespace seedbed
