#include "tests/commands/real/machines.h"

#include <utility>

#include "sim/world/component_lifecycle.h"

namespace seedbed {
namespace {

// A test that has not finished by then waits for something that will not happen.
constexpr Duration kTestTimeLimit = 5min;  // only to end a test that hangs

class BodyProcess final : public Process {
 public:
  BodyProcess(Env& env, ProcessBody body) : env_(env), body_(std::move(body)) {}
  void start() override { body_(env_); }

 private:
  Env& env_;
  ProcessBody body_;
};

}  // namespace

ProcessFactory process_running(ProcessBody body) {
  return [body = std::move(body)](Env& env) { return std::make_unique<BodyProcess>(env, body); };
}

ProcessFactory Machines::factory_of(NodeId node) {
  return process_running([this, node](Env& env) { bodies_.at(node)(env); });
}

std::string Machines::run() {
  for (const auto& [node, body] : bodies_) boot(node);
  const RunEnd end = run_scheduler();
  if (end == RunEnd::kCompleted) return "";
  return std::string(to_string(end)) + ": " + scheduler().end_message();
}

void Machines::restart(NodeId node) {
  BetweenFibers(scheduler(), [&] {
    kill(node);
    boot(node);
  }).await();
}

SimulatedMachines::SimulatedMachines()
    : scheduler_(choices_, stacks_, {.limits = {.end = kStart + kTestTimeLimit}}),
      world_(scheduler_, {}) {
  for (const NodeId node : {kFirstServer, kSecondServer, kClientNode}) {
    world_.add_node({.name = "n" + std::to_string(number(node)), .process = factory_of(node)});
  }
}

RealMachines::RealMachines() : supervisor_(loop_.scheduler(), "supervisor") {
  scheduler().spawn(supervisor_, "time limit", [this] {
    scheduler().sleep(kTestTimeLimit);
    scheduler().stop(RunEnd::kTimeLimit);
  });
}

RealMachines::~RealMachines() { supervisor_.kill(); }

real::RealNodeOptions RealMachines::options_of(NodeId node) {
  const std::string name = "n" + std::to_string(number(node));
  return {.self = node,
          .membership = {.description = "a test", .servers = ports_.addresses(), .nodes = 3},
          .directory = folder_.path(name),
          .owner = name,
          .clock_uncertainty = 1ms,
          .serve_outside_client = serve_outside_client,
          .failed =
              [this, node](std::string_view) {
                scheduler().spawn(supervisor_, "restart", [this, node] { restart(node); });
              },
          .warn = [this](std::string_view text) { warnings.emplace_back(text); }};
}

void RealMachines::boot(NodeId node) {
  nodes_[node] = std::make_unique<real::RealNode>(loop_, options_of(node));
  nodes_[node]->start(factory_of(node));
}

}  // namespace seedbed
