// Two servers and a client, either simulated or on real sockets and files, behind one interface.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sim/real/real_node.h"
#include "sim/real/reserved_ports.h"
#include "sim/world/process.h"
#include "sim/world/world.h"
#include "tests/shell/shell.h"

namespace seedbed {

inline constexpr NodeId kFirstServer{1};
inline constexpr NodeId kSecondServer{2};
inline constexpr NodeId kClientNode{3};

using ProcessBody = std::function<void(Env& env)>;

// A process that runs `body`.
ProcessFactory process_running(ProcessBody body);

class Machines {
 public:
  virtual ~Machines() = default;

  // Each incarnation of the node runs `body`.
  void install(NodeId node, ProcessBody body) { bodies_[node] = std::move(body); }
  // Starts the installed nodes, and runs until finish(). Returns "" then, and otherwise the message
  // with which the run ended.
  std::string run();
  void finish() { scheduler().stop(RunEnd::kCompleted); }
  // Blocks. Kills the node's process and starts the next one. Not from a fiber of that node.
  void restart(NodeId node);

  virtual Scheduler& scheduler() = 0;

 protected:
  ProcessFactory factory_of(NodeId node);

 private:
  virtual void boot(NodeId node) = 0;
  virtual void kill(NodeId node) = 0;
  virtual RunEnd run_scheduler() = 0;

  std::map<NodeId, ProcessBody> bodies_;
};

class SimulatedMachines final : public Machines {
 public:
  SimulatedMachines();
  Scheduler& scheduler() override { return scheduler_; }

 private:
  void boot(NodeId node) override { world_.start(node); }
  void kill(NodeId node) override { world_.node(node).crash(); }
  RunEnd run_scheduler() override { return scheduler_.run(); }

  Choices choices_{1};
  StackPool stacks_;
  Scheduler scheduler_;
  World world_;
};

class RealMachines final : public Machines {
 public:
  RealMachines();
  ~RealMachines() override;
  Scheduler& scheduler() override { return loop_.scheduler(); }

  real::EventLoop& loop() { return loop_; }
  real::RealNodeOptions options_of(NodeId node);
  const Address& address_of(NodeId server) const { return ports_.addresses()[number(server) - 1]; }

  // Of the servers. May be set before run().
  std::function<void(Env& env, OutsideClient& client)> serve_outside_client;
  std::vector<std::string> warnings;

 private:
  void boot(NodeId node) override;
  void kill(NodeId node) override { nodes_.erase(node); }
  RunEnd run_scheduler() override { return loop_.run(); }

  Shell folder_;
  real::ReservedPorts ports_{2};
  real::EventLoop loop_;
  TaskGroup supervisor_;
  std::map<NodeId, std::unique_ptr<real::RealNode>> nodes_;
};

}  // namespace seedbed
