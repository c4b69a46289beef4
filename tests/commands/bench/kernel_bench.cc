// The kernel: nodes that call each other, beside a bare loop that does only what any such simulator
// must (see bare_loop.h). Rates are messages per second of processor time: one message is sent,
// travels and arrives, which is two events of the trace, one action of the queue and one switch to
// a fiber.
//
//   seedbed_bench --benchmark_filter='Bare|World' --benchmark_repetitions=9
//                 --benchmark_enable_random_interleaving=true  # compare rows of one process
//
// /N is the number of nodes. With many of them each node talks to eight neighbours, as nodes of
// large systems do; the rows AllToAll show what it costs when nearly every message is the first on
// its link, and MostlyIdle a large system in which only five nodes have clients.
#include <benchmark/benchmark.h>
#include <fmt/format.h>
#include <malloc.h>

#include <algorithm>
#include <fstream>
#include <memory>
#include <optional>
#include <string>

#include "sim/core/arena/arena.h"
#include "sim/trace/recorder.h"
#include "sim/trace/trace.pb.h"
#include "sim/world/world.h"
#include "tests/commands/bench/bare_loop.h"
#include "tests/commands/bench/echo_world.h"

namespace seedbed {
namespace {

EchoShape neighbours(const benchmark::State& state) {
  const auto nodes = static_cast<uint32_t>(state.range(0));
  return {nodes, std::min(nodes - 1, kNeighbours), nodes};
}
EchoShape all_to_all(const benchmark::State& state) {
  const auto nodes = static_cast<uint32_t>(state.range(0));
  return {nodes, nodes - 1, nodes};
}
EchoShape mostly_idle(const benchmark::State& state) {
  const auto nodes = static_cast<uint32_t>(state.range(0));
  return {nodes, kNeighbours, 5};
}

void measure_bare_loop(benchmark::State& state) {
  StackPool stacks(many_stacks());
  const EchoShape shape = neighbours(state);
  uint64_t messages = 0;
  for (auto _ : state) {
    state.PauseTiming();
    auto loop =
        std::make_unique<bench::BareLoop<false>>(shape.nodes, shape.peers, kClients, stacks);
    state.ResumeTiming();
    messages += loop->run(shape.end());
    benchmark::DoNotOptimize(loop->hash());
    state.PauseTiming();
    loop.reset();
    state.ResumeTiming();
  }
  state.SetItemsProcessed(static_cast<int64_t>(messages));
}

// Its messages come from the arena, as those of a world do.
void measure_bare_loop_with_messages(benchmark::State& state) {
  using Loop = bench::BareLoop<true>;
  StackPool stacks(many_stacks());
  const EchoShape shape = neighbours(state);
  Loop(shape.nodes, shape.peers, kClients, stacks).run(kStart + 10ms);  // rehearsal
  uint64_t messages = 0;
  for (auto _ : state) {
    state.PauseTiming();
    stacks.release_all();
    RunArena::reset();
    const RunArena::Inside inside;
    auto* loop = new Loop(shape.nodes, shape.peers, kClients, stacks);  // the arena drops it
    state.ResumeTiming();
    messages += loop->run(shape.end());
    benchmark::DoNotOptimize(loop->hash());
  }
  stacks.release_all();
  state.SetItemsProcessed(static_cast<int64_t>(messages));
}

// --- The same through World, Env and Network ---

// Writes a trace to memory, if it is on; made outside the run's arena.
class Tracing {
 public:
  explicit Tracing(bool on) : on_(on) {}
  // A new trace, of this world. Outside of the run, as the recorder is.
  void begin() {
    file_.clear();
    if (on_) recorder_.emplace(trace::Header(), [this](std::string_view bytes) { file_ += bytes; });
  }
  void watch(EchoWorld& world) {
    if (on_) world.scheduler.stream().watch(*recorder_);
  }
  void finish(EchoWorld& world) {
    const RunArena::Outside outside;
    if (on_) recorder_->finish("pass", {.light = world.scheduler.stream().hash()});
  }
  double bytes_per_event() const {
    if (!on_) return 0;
    return static_cast<double>(file_.size()) / static_cast<double>(recorder_->events());
  }

 private:
  bool on_;
  std::string file_;
  std::optional<Recorder> recorder_;
};

void run_worlds(benchmark::State& state, EchoShape shape, NetworkOptions network,
                bool traced = false) {
  StackPool stacks(many_stacks());
  EchoWorld(shape, network, stacks).run();  // rehearsal
  Tracing tracing(traced);
  uint64_t messages = 0;
  double growth = 0;
  for (auto _ : state) {
    state.PauseTiming();
    stacks.release_all();
    RunArena::reset();
    tracing.begin();
    {
      RunArena::Inside inside;
      auto* world = new EchoWorld(shape, network, stacks);  // the arena drops it
      tracing.watch(*world);
      state.ResumeTiming();
      messages += world->run();
      tracing.finish(*world);
      state.PauseTiming();
      growth = world->growth.bytes_per_message();
    }
    state.ResumeTiming();
  }
  stacks.release_all();
  state.SetItemsProcessed(static_cast<int64_t>(messages));
  state.counters["bytes_per_message"] = growth;
  if (traced) state.counters["trace_bytes_per_event"] = tracing.bytes_per_event();
}

void measure_world(benchmark::State& state) { run_worlds(state, neighbours(state), {}); }
void measure_world_all_to_all(benchmark::State& state) { run_worlds(state, all_to_all(state), {}); }
void measure_world_mostly_idle(benchmark::State& state) {
  run_worlds(state, mostly_idle(state), {});
}
void measure_world_with_network_faults(benchmark::State& state) {
  run_worlds(state, neighbours(state), kEchoFaults);
}
void measure_world_with_faults_and_trace(benchmark::State& state) {
  run_worlds(state, neighbours(state), kEchoFaults, /*traced=*/true);
}

BENCHMARK(measure_bare_loop_with_messages)
    ->Name("BM_BareLoopWithMessages")
    ->Arg(5)
    ->Unit(benchmark::kMillisecond);
BENCHMARK(measure_bare_loop)
    ->Name("BM_BareLoop")
    ->Arg(5)
    ->Arg(50)
    ->Arg(500)
    ->Arg(5000)
    ->Unit(benchmark::kMillisecond);
BENCHMARK(measure_world)
    ->Name("BM_World")
    ->Arg(5)
    ->Arg(50)
    ->Arg(500)
    ->Arg(5000)
    ->Unit(benchmark::kMillisecond);
BENCHMARK(measure_world_all_to_all)
    ->Name("BM_WorldAllToAll")
    ->Arg(50)
    ->Arg(500)
    ->Unit(benchmark::kMillisecond);
BENCHMARK(measure_world_mostly_idle)
    ->Name("BM_WorldMostlyIdle")
    ->Arg(5000)
    ->Unit(benchmark::kMillisecond);
BENCHMARK(measure_world_with_network_faults)
    ->Name("BM_WorldWithNetworkFaults")
    ->Arg(5)
    ->Unit(benchmark::kMillisecond);
BENCHMARK(measure_world_with_faults_and_trace)
    ->Name("BM_WorldWithFaultsAndTrace")
    ->Arg(5)
    ->Unit(benchmark::kMillisecond);

// --- Messages without fibers ---

constexpr uint32_t kRing = 5;

// Passes every token on as a new message with 64 bytes in it.
class TokenRing final : public Process {
 public:
  explicit TokenRing(Env& env) : env_(env), next_{number(env.self()) % kRing + 1} {}
  void start() override {
    env_.on<echo::Token>([this](NodeId, const echo::Token& token) { pass(token.hops() + 1); });
    for (int i = 0; i < 4; ++i) pass(0);
  }

 private:
  void pass(uint64_t hops) {
    echo::Token token;
    token.set_hops(hops);
    token.set_payload(std::string(64, 'x'));
    env_.send(next_, std::move(token));
  }
  Env& env_;
  NodeId next_;
};

uint64_t run_token_ring(StackPool& stacks) {
  Choices choices(1);
  Scheduler scheduler(choices, stacks, {.limits = wide_limits(kStart + 10s)});
  World world(scheduler, {});
  for (uint32_t i = 1; i <= kRing; ++i) {
    world.add_node({.name = fmt::format("n{}", i),
                    .process = [](Env& env) { return std::make_unique<TokenRing>(env); }});
  }
  for (uint32_t i = 1; i <= kRing; ++i) world.start(NodeId{i});
  scheduler.run();
  return world.network().messages();
}

void measure_protobuf_messages(benchmark::State& state) {
  StackPool stacks(many_stacks());
  run_token_ring(stacks);  // rehearsal
  uint64_t messages = 0;
  for (auto _ : state) {
    RunArena::reset();
    RunArena::Inside inside;
    messages += run_token_ring(stacks);
  }
  state.SetItemsProcessed(static_cast<int64_t>(messages));
}
BENCHMARK(measure_protobuf_messages)->Name("BM_ProtobufMessages")->Unit(benchmark::kMillisecond);

// --- Parts ---

void measure_choice_draw(benchmark::State& state) {
  constexpr Site kSite("bench.draw", ChoiceClass::kAmbient);
  Choices choices(1);
  const Scope scope = choices.scope("n1->n2 Echo");
  uint64_t ordinal = 0;
  for (auto _ : state) benchmark::DoNotOptimize(choices.ambient(kSite, scope, ++ordinal));
}
BENCHMARK(measure_choice_draw)->Name("BM_ChoiceDraw");

struct Nothing final : Action {
  void fire() override {}
};

// Arms an election timer and disarms it, with that many others pending.
void measure_timer_set_cancel(benchmark::State& state) {
  StackPool stacks(many_stacks());
  Choices choices(1);
  Scheduler scheduler(choices, stacks, {});
  std::vector<std::unique_ptr<Nothing>> others;
  for (int64_t i = 0; i < state.range(0); ++i) {
    others.push_back(std::make_unique<Nothing>());
    scheduler.schedule_in(*others.back(), 150ms + i * 37us);
  }
  Nothing timer;
  int64_t draws = 0;
  for (auto _ : state) {
    scheduler.schedule_in(timer, 150ms + Duration(++draws * 7919 % 150'000'000));
    scheduler.cancel(timer);
  }
}
BENCHMARK(measure_timer_set_cancel)->Name("BM_TimerSetCancel")->Arg(20)->Arg(1000);

size_t resident_bytes() {
  size_t pages = 0;
  std::ifstream("/proc/self/statm") >> pages >> pages;
  return pages * 4096;
}

// A node that serves something and whose first fiber sleeps.
class IdleNode final : public Process {
 public:
  explicit IdleNode(Env& env) : env_(env) {}
  void start() override {
    env_.serve<echo::Echo>(
        [](NodeId, const echo::Echo::Request&) { return echo::Echo::Response(); });
    for (;;) env_.sleep(1h);
  }

 private:
  Env& env_;
};

// Memory, not time: what the process grows by for each node.
void measure_idle_node(benchmark::State& state) {
  const auto nodes = static_cast<uint32_t>(state.range(0));
  double bytes = 0;
  for (auto _ : state) {
    malloc_trim(0);
    const size_t before = resident_bytes();
    StackPool stacks;
    Choices choices(1);
    Scheduler scheduler(choices, stacks, {.limits = wide_limits(kStart + 1s)});
    World world(scheduler, {});
    for (uint32_t i = 1; i <= nodes; ++i) {
      world.add_node({.name = fmt::format("n{}", i),
                      .process = [](Env& env) { return std::make_unique<IdleNode>(env); }});
      world.start(NodeId{i});
    }
    scheduler.run();
    bytes = static_cast<double>(resident_bytes() - before) / nodes;
  }
  state.counters["resident_bytes_per_node"] = bytes;
}
BENCHMARK(measure_idle_node)
    ->Name("BM_IdleNode")
    ->Arg(5000)
    ->Iterations(1)
    ->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace seedbed
