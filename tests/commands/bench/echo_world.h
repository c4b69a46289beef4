// The kernel's benchmark: nodes whose clients call each other through World, Env and Network.
//
//   StackPool stacks(many_stacks());
//   EchoWorld world({.nodes = 5, .peers = 4, .active = 5}, {}, stacks);
//   const uint64_t messages = world.run();
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "sim/core/arena/arena.h"
#include "sim/world/world.h"
#include "tests/commands/bench/echo.pb.h"

namespace seedbed {

inline constexpr uint32_t kClients = 4;  // on each node
inline constexpr uint32_t kNeighbours = 8;
inline constexpr NetworkOptions kEchoFaults{
    .loss = Ratio::permille(10), .duplicate = Ratio::permille(10), .reorder = Ratio::permille(10)};

struct EchoShape {
  uint32_t nodes;
  uint32_t peers;   // of each node
  uint32_t active;  // nodes that have clients
  // A client makes a call in 2 ms of virtual time: some 200,000 messages, and at least 200 by each.
  Time end() const {
    return kStart + std::max<Duration>(50s / static_cast<int64_t>(active), 200ms);
  }
};

// Enough for four clients on each of 5,000 nodes, and what serves them.
inline StackPoolOptions many_stacks() { return {.usable_bytes = 16 << 10, .limit = 25'000}; }
inline Limits wide_limits(Time end) {
  return {.end = end, .events = 1'000'000'000, .queue = 10'000'000, .tasks = 25'000};
}

class EchoNode final : public Process {
 public:
  EchoNode(Env& env, EchoShape shape) : env_(env), shape_(shape) {}
  void start() override {
    env_.serve<echo::Echo>([](NodeId, const echo::Echo::Request& request) {
      echo::Echo::Response response;
      response.set_number(request.number());
      return response;
    });
    if (number(env_.self()) > shape_.active) return;
    for (uint32_t i = 0; i < kClients; ++i) {
      env_.spawn("client", [this] { call_for_ever(); });
    }
  }

 private:
  void call_for_ever() {
    constexpr Site kPeer("bench.peer", ChoiceClass::kAmbient);
    for (uint64_t call = 0;; ++call) {
      const uint64_t step = 1 + env_.random(kPeer, shape_.peers);
      const NodeId peer{static_cast<uint32_t>((number(env_.self()) - 1 + step) % shape_.nodes + 1)};
      echo::Echo::Request request;
      request.set_number(call);
      (void)env_.call<echo::Echo>(peer, std::move(request), 100ms);
    }
  }
  Env& env_;
  EchoShape shape_;
};

// How much memory a run takes in its second half, when it should need no more.
class Growth final : public Action {
 public:
  explicit Growth(World& world) : world_(world) {}
  void fire() override {
    bytes_ = RunArena::used();
    messages_ = world_.network().messages();
  }
  double bytes_per_message() const {
    return static_cast<double>(RunArena::used() - bytes_) /
           static_cast<double>(world_.network().messages() - messages_);
  }

 private:
  World& world_;
  size_t bytes_ = 0;
  uint64_t messages_ = 0;
};

struct EchoWorld {
  EchoWorld(EchoShape shape, NetworkOptions network, StackPool& stacks)
      : scheduler(choices, stacks, {.limits = wide_limits(shape.end())}),
        world(scheduler, {.network = network}),
        growth(world) {
    for (uint32_t i = 1; i <= shape.nodes; ++i) {
      world.add_node({.name = fmt::format("n{}", i), .process = [shape](Env& env) {
                        return std::make_unique<EchoNode>(env, shape);
                      }});
    }
    scheduler.schedule(growth, kStart + (shape.end() - kStart) / 2);
  }
  uint64_t run() {
    for (uint32_t i = 1; i <= world.node_count(); ++i) world.start(NodeId{i});
    scheduler.run();
    return world.network().messages();
  }

  Choices choices{1};
  Scheduler scheduler;
  World world;
  Growth growth;
};

}  // namespace seedbed
