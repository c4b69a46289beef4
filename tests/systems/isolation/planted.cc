#include "tests/systems/isolation/planted.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <memory>
#include <sstream>

#include "protocols/isolation/spec.h"
#include "sim/core/arena/arena.h"
#include "sim/history/history.h"
#include "tests/places/places.h"

namespace seedbed::isolation {
namespace {

class Clients final : public EventSink {
 public:
  EventKinds interests() const override { return history->interests(); }
  void on_event(const TraceEvent& event) override {
    const RunArena::Outside outside;
    history->on_event(event);
  }

  std::unique_ptr<HistoryBuilder> history = std::make_unique<HistoryBuilder>();
};

Scenario load(const PlantedRun& run) {
  static const std::array<ProtocolSpec, 1> kProtocols{spec()};
  const std::string path =
      std::string(repository()) + "/scenarios/" + std::string(run.scenario) + ".textproto";
  std::stringstream text;
  text << std::ifstream(path).rdbuf();
  Scenario scenario = parse_scenario(text.str(), std::string(run.scenario), path, kProtocols);
  if (!run.mutant.empty()) set_mutant(scenario, run.mutant);
  return scenario;
}

}  // namespace

PlantedResult run_planted(const PlantedRun& run) {
  static Runner runner;
  Clients clients;
  const RunResult result = runner.run(load(run), run.seed, {.watchers = {&clients}});
  PlantedResult planted{.check = {}, .transactions = judge_isolation(clients.history->take())};
  for (const CheckResult& check : result.checks) {
    if (check.name == "StrictSerializable") planted.check = check;
  }
  EXPECT_FALSE(planted.check.name.empty()) << run.scenario << " has no such transactions";
  return planted;
}

}  // namespace seedbed::isolation
