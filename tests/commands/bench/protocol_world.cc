#include "tests/commands/bench/protocol_world.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <vector>

#include "sim/core/arena/arena.h"
#include "sim/run/run.h"
#include "sim/workload/client_process.h"
#include "sim/world/world.h"

namespace seedbed {
namespace {

class Counts final : public EventSink {
 public:
  Counts(bool messages, Time from) : messages_(messages), from_(from) {}
  EventKinds interests() const override {
    const EventKinds returns(EventKind::kReturn);
    return messages_ ? returns.with(EventKind::kSend) : returns;
  }
  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kSend) ++work.messages;
    const bool returned = event.kind == EventKind::kReturn && event.time >= from_;
    if (returned && static_cast<Outcome>(event.value) == Outcome::kOk) ++work.ok;
  }
  WorldWork work;

 private:
  bool messages_;
  Time from_;
};

Setup setup_for(const WorldShape& shape) {
  Setup setup;
  uint32_t id = 0;
  while (id < shape.servers) setup.servers.push_back(NodeId{++id});
  while (id < shape.servers + shape.clients) setup.clients.push_back(NodeId{++id});
  setup.options = shape.options;
  setup.workload = shape.workload;
  setup.liveness_bound = 10s;
  return setup;
}

class ProtocolWorld {
 public:
  ProtocolWorld(const WorldShape& shape, const ProtocolSpec& spec, StackPool& stacks,
                bool count_messages)
      : shape_(shape),
        spec_(spec),
        setup_(setup_for(shape)),
        choices_(1),
        scheduler_(choices_, stacks,
                   {.limits = {.end = kStart + shape.length + 1s, .events = 1'000'000'000}}),
        world_(scheduler_, {.network = {.latency = {.min = 200us, .mean = 1ms, .max = 100ms}}}),
        counts_(count_messages, kStart + shape.warm_up) {
    for (const NodeId server : setup_.servers) {
      world_.add_node({.name = fmt::format("n{}", number(server)),
                       .process = [this](Env& env) { return spec_.make_process(env, setup_); }});
    }
    for (const NodeId client : setup_.clients) add_client(client);
    if (shape.distance > Duration::zero()) move_apart();
    scheduler_.stream().watch(counts_);
    if (!shape.checks) return;
    for (const CheckSpec& check : spec_.checks) {
      std::unique_ptr<Checker> checker = check.make(setup_);
      if (checker == nullptr) continue;  // it is about options that are off here
      checkers_.push_back(std::move(checker));
      scheduler_.stream().watch(*checkers_.back());
    }
    share_history(checkers_);
  }

  WorldWork run() {
    for (uint32_t i = 1; i <= world_.node_count(); ++i) world_.start(NodeId{i});
    scheduler_.run();
    for (const auto& checker : checkers_) {
      checker->finish();
      CHECK(!checker->violated());
    }
    counts_.work.events = scheduler_.stream().count();
    return counts_.work;
  }

 private:
  void move_apart() {
    const auto place = [&](NodeId server) { return (number(server) - 1) % shape_.replicas; };
    for (const NodeId from : setup_.servers) {
      for (const NodeId to : setup_.servers) {
        if (place(from) == place(to)) continue;
        world_.network().add_trouble(from, to, {.extra_latency = shape_.distance});
      }
    }
  }
  std::unique_ptr<Workload> workload_of(NodeId client) {
    if (shape_.make_workload) return shape_.make_workload(choices_, client);
    constexpr uint64_t kKeys = 100;
    return make_workload(shape_.workload, choices_, fmt::format("c{}", number(client)), kKeys);
  }
  void add_client(NodeId client) {
    const ClientPlan plan{.operations = 1'000'000'000,
                          .faults_end = NodeTime(shape_.length),
                          .first_id = number(client) * uint64_t{1'000'000}};
    ClientProgress& progress = progress_.emplace_back();
    world_.add_node({.name = fmt::format("c{}", number(client)),
                     .process = [this, plan, client, &progress](Env& env) {
                       return std::make_unique<ClientProcess>(
                           env, plan, spec_.make_client(env, setup_), workload_of(client), progress,
                           [this] { client_done(); });
                     }});
  }
  void client_done() {
    if (++done_ == shape_.clients) scheduler_.stop(RunEnd::kCompleted);
  }

  const WorldShape& shape_;
  const ProtocolSpec& spec_;
  Setup setup_;
  Choices choices_;
  Scheduler scheduler_;
  World world_;
  Counts counts_;
  std::vector<std::unique_ptr<Checker>> checkers_;
  uint32_t done_ = 0;
  std::deque<ClientProgress> progress_;
};

}  // namespace

WorldWork run_worlds(benchmark::State& state, const ProtocolSpec& spec, const WorldShape& shape,
                     bool count_messages) {
  build_message_tables(*shape.options);
  StackPool stacks;
  WorldShape rehearsal = shape;
  rehearsal.clients = std::min(shape.clients, 8u);
  rehearsal.length = 1s;
  ProtocolWorld(rehearsal, spec, stacks, count_messages).run();
  WorldWork all;
  for (auto _ : state) {
    state.PauseTiming();
    stacks.release_all();
    RunArena::reset({.limit = size_t{4} << 30});
    {
      RunArena::Inside inside;
      auto* world = new ProtocolWorld(shape, spec, stacks, count_messages);  // the arena drops it
      state.ResumeTiming();
      const WorldWork work = world->run();
      state.PauseTiming();
      all.ok += work.ok;
      all.events += work.events;
      all.messages += work.messages;
    }
    state.counters["MiB"] = static_cast<double>(RunArena::used() >> 20);
    state.ResumeTiming();
  }
  stacks.release_all();
  RunArena::reset();
  return all;
}

}  // namespace seedbed
