// Does a fixed piece of work, whose instructions tools/dev/instructions counts:
//
//   counted_work WORK    one of: nothing, echo, echo:faults, search, or the name of a scenario,
//                        followed by ":unchecked" to run without checks
//   counted_work --all WORK    the same for nothing or a scenario, with all protocols and one seed
//
// Prints into how many parts the work divides: messages, operations, or events. Runs at the root of
// the repository. "nothing" is what every process costs. The scenarios are copies in
// tests/budget/scenarios, so that the work stays the same when those in scenarios/ change.
#include <fmt/format.h>

#include <cstdio>
#include <fstream>
#include <sstream>

#include "protocols/calvin/spec.h"
#include "protocols/choreography/spec.h"
#include "protocols/crdt/spec.h"
#include "protocols/crdt_counter/spec.h"
#include "protocols/isolation/spec.h"
#include "protocols/maelstrom/spec.h"
#include "protocols/outbox/spec.h"
#include "protocols/primary_backup/spec.h"
#include "protocols/raft/spec.h"
#include "protocols/registry.h"
#include "protocols/saga/spec.h"
#include "protocols/two_phase_commit/spec.h"
#include "sim/check/linear/linearizability.h"
#include "sim/run/run.h"
#include "tests/commands/bench/echo_world.h"
#include "tests/commands/bench/made_history.h"

namespace seedbed {
namespace {

uint64_t echo(const NetworkOptions& network) {
  StackPool stacks(many_stacks());
  // A short warm-up: a larger `active` makes the run end earlier.
  EchoWorld({.nodes = 5, .peers = 4, .active = 500}, network, stacks).run();
  stacks.release_all();
  RunArena::reset();
  const RunArena::Inside inside;
  auto* world = new EchoWorld({.nodes = 5, .peers = 4, .active = 5}, network, stacks);
  return world->run();  // the arena drops it
}

uint64_t search() {
  const History history = make_history({.operations = 10'000, .values = 5});
  CHECK(check_linearizable(history, register_model()).status == CheckStatus::kPass);
  return history.size();
}

// Making these is part of each count without --all. A fixed list keeps the counts comparable when
// protocols are added.
std::vector<ProtocolSpec> counted_protocols() {
  return {calvin::spec(),       choreography::spec(),    crdt::spec(),
          crdt_counter::spec(), isolation::spec(),       maelstrom::spec(),
          outbox::spec(),       primary_backup::spec(),  raft::spec(),
          saga::spec(),         two_phase_commit::spec()};
}

// The first run is also the warm-up, so it is counted twice.
uint64_t run(std::string name, std::vector<ProtocolSpec> protocols, uint64_t seeds) {
  if (const size_t colon = name.find(":unchecked"); colon != std::string::npos) {
    name.resize(colon);
    for (ProtocolSpec& protocol : protocols) protocol.checks.clear();
  }
  for (ProtocolSpec& protocol : protocols) protocol.has_no_globals = true;  // as in `seedbed`
  std::stringstream text;
  name.at(name.find('/')) = '.';
  text << std::ifstream("tests/budget/scenarios/" + name + ".textproto").rdbuf();
  const Scenario scenario = parse_scenario(text.str(), name, name, protocols);
  Runner runner;
  uint64_t events = 0;
  for (uint64_t seed = 1; seed <= seeds; ++seed) events += runner.run(scenario, seed).events;
  return events;
}

uint64_t parts_of(const std::string& work) {
  if (work == "echo") return echo({});
  if (work == "echo:faults") return echo(kEchoFaults);
  return work == "search" ? search() : run(work, counted_protocols(), 4);
}

// With `has_all_protocols`, making them is part of "nothing", so a new protocol changes no count.
int do_work(const std::string& work, bool has_all_protocols) {
  std::vector<ProtocolSpec> protocols;
  if (has_all_protocols) protocols = all_protocols();
  if (work == "nothing") return 0;
  const uint64_t parts = has_all_protocols ? run(work, std::move(protocols), 1) : parts_of(work);
  std::printf("%llu\n", static_cast<unsigned long long>(parts));
  return 0;
}

}  // namespace
}  // namespace seedbed

int main(int argc, char** argv) {
  const bool has_all_protocols = argc == 3 && std::string_view(argv[1]) == "--all";
  if (argc != 2 && !has_all_protocols) return 4;
  return seedbed::do_work(argv[argc - 1], has_all_protocols);
}
