// Breakdown: a node's program cannot continue, and the run ends. The check ProgramRuns reports it.
//
//   } catch (const ChildFailure& failure) {
//     break_down(env, dialect, breakdown_of(failure));
//   }
#pragma once

#include <optional>
#include <string>

#include "sim/check/payload.h"
#include "sim/child/child.h"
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
  std::string what;          // a verb phrase about the node: "exited with status 1"
  std::string due = {};      // the expected behaviour
  std::string threads = {};  // their waits and stacks; an event of its own precedes the probe
};

// The names under which a protocol's traces hold the events of this layer.
struct Dialect {
  const char* name = "";  // the names of probes begin with it
  void (*emit)(Env& env, const Breakdown& breakdown) = nullptr;
  std::optional<Breakdown> (*read)(const TraceEvent& event) = nullptr;
};

// Decides whether `failure` is the program's fault.
Breakdown breakdown_of(const ChildFailure& failure);

// Emits the probe, and stops the run. Does not block.
void break_down(Env& env, const Dialect& dialect, const Breakdown& breakdown);

// The dialect whose probe is a `Wire`, with the fields kind, what and due. `kKinds` has the wire's
// value for each Breakdown::Kind, in their order. Of equal values, the last is read.
template <class Wire, typename Wire::Kind... kKinds>
constexpr Dialect dialect_of(const char* name) {
  const auto emit = [](Env& env, const Breakdown& breakdown) {
    constexpr typename Wire::Kind kinds[]{kKinds...};
    Wire probe;
    probe.set_kind(kinds[static_cast<size_t>(breakdown.kind)]);
    probe.set_what(breakdown.what);
    probe.set_due(breakdown.due);
    // Bypasses Env, which drops probes once a crash has been triggered in this step.
    const MessageType& type = message_type<Wire>();
    env.scheduler().stream().emit({.kind = EventKind::kProbe,
                                   .node = env.self(),
                                   .id = number(env.incarnation()),
                                   .value = type.hash,
                                   .name = type.name,
                                   .payload = &probe});
  };
  const auto read = [](const TraceEvent& event) -> std::optional<Breakdown> {
    const Wire* const probe = payload_as<Wire>(event);
    if (probe == nullptr) return std::nullopt;
    Breakdown breakdown{.what = probe->what(), .due = probe->due()};
    int position = 0;
    for (const auto kind : {kKinds...}) {
      if (kind == probe->kind()) breakdown.kind = static_cast<Breakdown::Kind>(position);
      ++position;
    }
    return breakdown;
  };
  return {.name = name, .emit = emit, .read = read};
}

}  // namespace seedbed::programs
