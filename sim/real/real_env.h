// RealEnv: the Env of a process, or of one of its components, on a real machine. The node
// (real_node.h) owns all of them, and has what they share: transport, disk and clocks.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "sim/real/wire.pb.h"
#include "sim/world/component_disk.h"
#include "sim/world/component_name.h"
#include "sim/world/process.h"

namespace seedbed::real {

class RealNode;

class RealEnv final : public Env {
 public:
  // `path` names the component, and is empty for the node's own process.
  RealEnv(RealNode& node, std::string_view path);

  NodeId self() const override;
  Incarnation incarnation() const override;
  NodeTime now() override;
  WallTime wall_now() override;
  TimeInterval interval_now() override;
  void sleep(Duration duration) override;
  void send_sealed(NodeId to, SealedMessage message, Label label) override;
  Disk& disk() override;
  void spawn(std::string_view name, std::function<void()> body) override;
  [[noreturn]] void fail_stop(std::string_view why) override;
  // From the operating system, whatever the site.
  uint64_t random(const Site& site, uint64_t bound) override;
  uint64_t buggify(const Site& /*site*/, uint64_t /*magnitudes*/) override { return 0; }
  void holds(std::string_view /*what*/, size_t /*bytes*/) override {}
  Scheduler& scheduler() override;
  void probe(const google::protobuf::Message& fact) override;
  void reached(ProbeName name) override;
  Env& component(std::string_view name) override;
  void start_component(std::string_view name, ProcessFactory make) override;
  void stop_component(std::string_view name) override;

  // --- For the node ---

  const ComponentName& name() const { return name_; }
  // Constructs and starts a process, on a new fiber.
  void start(ProcessFactory make);
  // Gives a one-way message or a request to its handler. Returns false if it does not parse.
  bool execute(NodeId from, const Envelope& envelope);
  // From now on, every call by the process throws ProcessKilled.
  void seal() { sealed_ = true; }
  // These two end a sealed process, in this order. Not from a fiber.
  void kill_fibers() { tasks_.kill(); }
  void destroy_process();
  // Lets another process start after destroy_process().
  void reopen();
  bool owns(const Task& task) const { return &task.group() == &tasks_; }

 protected:
  void handle(const MessageType& type, Handler handler) override;
  void serve_sealed(const MessageType& type, size_t concurrency, Server server) override;
  Result<SealedMessage> call_sealed(NodeId to, SealedMessage request, Duration timeout,
                                    Label label) override;
  Result<SealedMessage> call_sealed_adaptive(NodeId to, SealedMessage request,
                                             const AdaptiveTimeout& timeout, Label label) override;

 private:
  struct Listener {
    const MessageType* type;
    Handler handler;
  };
  struct Service {
    const MessageType* type;
    Server server;
    size_t free_slots;  // for concurrent requests
  };

  void require_open() const;
  MessageType scoped(const MessageType& type);
  Envelope envelope_of(Envelope::Role role, const SealedMessage& message) const;
  void serve_request(Service& service, NodeId from, uint64_t call, SealedMessage request);
  void respond(NodeId to, uint64_t call, const Result<SealedMessage>& response);

  RealNode& node_;
  ComponentName name_;
  std::optional<ComponentDisk> component_disk_;
  std::map<std::string_view, Listener> listeners_;  // by the name of their type
  std::map<std::string_view, Service> services_;    // by the name of their request's type
  std::unique_ptr<Process> process_;
  bool hosts_process_ = false;  // also while the process is being constructed
  bool sealed_ = false;
  TaskGroup tasks_;
};

}  // namespace seedbed::real
