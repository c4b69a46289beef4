// Breakdown: a node's program cannot continue, and the run ends. The check ProgramRuns reports it.
//
//   } catch (const ChildFailure& failure) {
//     break_down(env, dialect, breakdown_of(failure));
//   }
#pragma once

#include <optional>
#include <string>

#include "sim/check/payload.h"
#include "sim/os/process/child.h"
#include "sim/run/stored/stored_sentence.h"
#include "sim/world/env.h"

namespace seedbed::programs {

struct Breakdown {
  enum class Kind {
    kFailed,     // the program died, or exceeded a limit
    kBadOutput,  // it printed or recorded something malformed
    kHasTimers,  // it depends on real time, at a level that does not allow that
    kNotTested,  // no fault of the program: the run shows nothing about it
  };

  Kind kind = Kind::kFailed;
  Cause cause = Cause::kError;
  std::string command = {};  // that has failed, if the node has several
  std::string what;          // a verb phrase about the node or the command: "exited with status 1"
  std::string output = {};   // the program's last lines, separated by newlines
  std::string due = {};      // the expected behaviour
  std::string threads = {};  // their waits and stacks; an event of its own precedes the probe
  std::string process_end = {};  // as in a Diagnosis
};

// The names under which a protocol's traces hold the events of this layer.
struct Dialect {
  const char* name = "";         // the names of probes begin with it
  const char* output_name = "";  // what reports call Breakdown::output: "stderr"
  void (*emit)(Env& env, const Breakdown& breakdown) = nullptr;
  std::optional<Breakdown> (*read)(const TraceEvent& event) = nullptr;
};

// Decides whether `failure` is the program's fault.
Breakdown breakdown_of(const ChildFailure& failure);
// The program has printed or recorded `what` in the place of `due`.
Breakdown bad_output(std::string what, std::string due);
// `report` is that of ThreadExceptions.
Breakdown ended_thread(const std::string& report);
// Something for which the program is not to blame has ended the run.
Breakdown not_tested(std::string what, std::string due = {});

// Emits the probe, and stops the run. Does not block.
void break_down(Env& env, const Dialect& dialect, const Breakdown& breakdown);

// What follows the node's name in a report: ": `./server` exited with status 1; its stderr: ...".
std::string predicate_of(const Breakdown& breakdown, const Dialect& dialect);

// For a breakdown of a trace that has only its sentence: sets its cause and its output.
void complete_stored_breakdown(Breakdown& breakdown);

// The dialect whose probe is a `Wire`, with the fields of a Breakdown. `kKinds` has the wire's
// value for each Breakdown::Kind, in their order. Of equal values, the last is read.
template <class Wire, typename Wire::Kind... kKinds>
struct WireDialect {
  static Breakdown::Kind kind_of(typename Wire::Kind stored) {
    Breakdown::Kind found{};
    int position = 0;
    for (const auto kind : {kKinds...}) {
      if (kind == stored) found = static_cast<Breakdown::Kind>(position);
      ++position;
    }
    return found;
  }

  static void emit(Env& env, const Breakdown& breakdown) {
    constexpr typename Wire::Kind kinds[]{kKinds...};
    Wire probe;
    probe.set_kind(kinds[static_cast<size_t>(breakdown.kind)]);
    probe.set_cause(std::string(to_string(breakdown.cause)));
    probe.set_command(breakdown.command);
    probe.set_what(breakdown.what);
    probe.set_output(breakdown.output);
    probe.set_due(breakdown.due);
    probe.set_process_end(breakdown.process_end);
    // Bypasses Env, which drops probes once a crash has been triggered in this step.
    const MessageType& type = message_type<Wire>();
    env.scheduler().stream().emit({.kind = EventKind::kProbe,
                                   .node = env.self(),
                                   .id = number(env.incarnation()),
                                   .value = type.hash,
                                   .name = type.name,
                                   .payload = &probe});
  }

  static std::optional<Breakdown> read(const TraceEvent& event) {
    const Wire* const probe = payload_as<Wire>(event);
    if (probe == nullptr) return std::nullopt;
    Breakdown breakdown{.kind = kind_of(probe->kind()),
                        .cause = cause_named(probe->cause()),
                        .command = probe->command(),
                        .what = probe->what(),
                        .output = probe->output(),
                        .due = probe->due(),
                        .process_end = probe->process_end()};
    if (probe->cause().empty()) complete_stored_breakdown(breakdown);
    if (!probe->has_process_end()) breakdown.process_end = process_end_in(breakdown.what);
    return breakdown;
  }
};

}  // namespace seedbed::programs
