#include "sim/report/page/shown_states.h"

#include <cstdint>
#include <utility>

#include "sim/core/arena/arena.h"
#include "sim/core/hash.h"
#include "sim/run/plan/subject.h"
#include "sim/run/run.h"
#include "sim/world/state_report.pb.h"

namespace seedbed {
namespace {

// Collects the ShownState probes of a run, and hashes its other events without their numbers.
struct ShownStateCollector final : EventSink {
  uint64_t max_events = UINT64_MAX;
  uint64_t events = 0;
  uint64_t hash = 0;
  std::vector<AddedState> states;

  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kEnd || events > max_events) return;
    if (const auto* shown = dynamic_cast<const world::ShownState*>(event.payload)) {
      if (shown->json().starts_with(R"({"timer":)")) return;  // only `play` draws timers
      const RunArena::Outside outside;
      states.push_back({.after = EventIndex{events},
                        .node = event.node,
                        .probe_name = std::string(event.name),
                        .json = shown->json()});
      return;
    }
    if (++events > max_events) return;
    for (const uint64_t part :
         {static_cast<uint64_t>(nanoseconds(event.time)), static_cast<uint64_t>(event.kind),
          uint64_t{number(event.node)}, uint64_t{number(event.peer)}, event.id, event.value,
          quick_hash(event.bytes)})
      hash = mix(hash, part);
  }
};

}  // namespace

std::vector<AddedState> shown_states_of(const Scenario& resolved, const RunResult& result,
                                        const run::Script* script, TraceReader& reader) {
  if (resolved.data.show_state() || subject_of(resolved).has_processes) return {};
  ShownStateCollector original;
  reader.rewind();
  replay(reader, {&original});

  Scenario showing = resolved;
  showing.data.set_show_state(true);
  showing.data.set_show_details(true);
  ShownStateCollector repeated;
  repeated.max_events = original.events;  // the original may have been stopped early
  Runner().run(showing, result.seed,
               {.watchers = {&repeated}, .script = script, .enough = Enough{.time = result.end}});
  if (repeated.hash != original.hash) return {};
  return std::move(repeated.states);
}

}  // namespace seedbed
