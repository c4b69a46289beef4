// RealNode: one incarnation of a node on a real machine. It runs the same Process as a simulated
// node, over TCP, real files and the system's clocks.
//
//   EventLoop loop;
//   RealNode node(loop, {.self = NodeId{1}, .membership = ..., .directory = "data/n1", ...});
//   node.start([](Env& env) { return std::make_unique<Replica>(env); });
//   loop.run();
//
// Its destruction is a crash: only the files remain.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/real/entropy.h"
#include "sim/real/node_directory.h"
#include "sim/real/real_disk.h"
#include "sim/real/real_env.h"
#include "sim/real/transport.h"
#include "sim/world/round_trips.h"

namespace seedbed::real {

struct RealNodeOptions {
  NodeId self{};
  Membership membership;
  std::string bind_host;  // see TransportOptions
  uint64_t run = 0;       // see TransportOptions
  std::filesystem::path directory;
  std::string owner;             // see NodeDirectory
  Duration clock_uncertainty{};  // how far the system's time of day may be wrong
  std::function<void(Env& env, OutsideClient& client)> serve_outside_client;  // may be empty
  // The process has called Env::fail_stop(). The node does nothing more, and should be replaced.
  std::function<void(std::string_view why)> failed;
  std::function<void(std::string_view text)> warn;
};

class RealNode {
 public:
  // Throws ConfigError if the directory or the address cannot be used.
  RealNode(EventLoop& loop, RealNodeOptions options);
  // Not from a fiber.
  ~RealNode();
  RealNode(const RealNode&) = delete;
  RealNode& operator=(const RealNode&) = delete;

  void start(ProcessFactory make) { env("").start(std::move(make)); }

  NodeId id() const { return options_.self; }
  Incarnation incarnation() const { return directory_.incarnation(); }
  // Counts from the start of the node's first incarnation, as the clock of a simulated node does.
  NodeTime now() { return clock_origin_ + loop_.now().time_since_epoch(); }
  Transport& transport() { return *transport_; }

  // --- For its Envs ---

  EventLoop& loop() { return loop_; }
  Disk& disk() { return *disk_; }
  Entropy& entropy() { return entropy_; }
  Duration clock_uncertainty() const { return options_.clock_uncertainty; }
  // The Env of the component with that path, which is made on its first use.
  RealEnv& env(std::string_view path);
  // Blocks, as Env::call() does.
  Result<SealedMessage> call(NodeId to, Envelope request, Duration timeout);
  // Blocks, as Env::call_adaptive() does.
  Result<SealedMessage> call_adaptive(NodeId to, Envelope request, const AdaptiveTimeout& timeout);
  // Blocks, as Env::stop_component() does.
  void stop_component(const ComponentName& name);
  void fail_stop(std::string_view why);

 private:
  class PendingCall;

  TransportOptions transport_options();
  bool deliver(NodeId from, const Envelope& envelope);
  bool complete_call(NodeId from, const Envelope& answer);
  RealEnv* find_env(std::string_view path) const;

  EventLoop& loop_;
  RealNodeOptions options_;
  NodeDirectory directory_;
  NodeTime clock_origin_;  // the reading of now() when the loop's time was zero
  Entropy entropy_;
  std::vector<std::unique_ptr<RealEnv>> envs_;  // the oldest first
  std::map<uint64_t, PendingCall*> calls_;      // by their numbers
  // Begins at random, so that an answer to an earlier process matches no call of this one.
  uint64_t last_call_;
  RoundTrips round_trips_;
  std::map<std::string_view, MessageType> response_types_;  // by name
  std::unique_ptr<RealDisk> disk_;
  std::unique_ptr<Transport> transport_;
};

}  // namespace seedbed::real
