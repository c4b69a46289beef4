// Contention: how many transactions get through when all want the same keys, with Calvin and with
// two-phase commit. tools/dev/contention_results runs all of it and writes results/contention.md.
//
//   Contention/PROTOCOL/HOT/DISTANCE/LENGTH
//
// 48 clients, who never pause, move money from one of many accounts to one of HOT, for LENGTH
// simulated milliseconds. Messages between replicas take DISTANCE ms more. `per_second` is what
// clients see: transactions per second of virtual time. `items_per_second` is what it costs: the
// same per second of processor time.
#include <benchmark/benchmark.h>
#include <fmt/format.h>

#include <chrono>
#include <memory>
#include <utility>

#include "protocols/calvin/spec.h"
#include "protocols/two_phase_commit/spec.h"
#include "protocols/two_phase_commit/two_phase_commit.pb.h"
#include "sim/core/random.h"
#include "tests/commands/bench/protocol_world.h"

namespace seedbed {
namespace {

constexpr Site kFrom("bench.contention.from", ChoiceClass::kAmbient);
constexpr Site kTo("bench.contention.to", ChoiceClass::kAmbient);

// As in the paper on Calvin (section 6.3): of what a transaction changes, one key is hot.
class HotTransfers final : public Workload {
 public:
  HotTransfers(Choices& choices, NodeId client, uint64_t hot)
      : choices_(choices), scope_(choices.scope(fmt::format("c{}", number(client)))), hot_(hot) {}

  Operation next(uint64_t number) override {
    constexpr uint64_t kCold = 20'000;
    const uint64_t from = below(choices_.ambient(kFrom, scope_, number), kCold);
    const uint64_t to = below(choices_.ambient(kTo, scope_, number), hot_);
    return Operation::transfer(fmt::format("a{}", from), fmt::format("hot{}", to), 1);
  }

 private:
  Choices& choices_;
  Scope scope_;
  uint64_t hot_;
};

struct Contender {
  ProtocolSpec spec;
  uint32_t servers = 0;
  uint32_t replicas = 1;
  std::unique_ptr<google::protobuf::Message> options;
};

// Two partitions on three replicas.
Contender partitions() {
  Contender contender{.spec = calvin::spec(), .servers = 6, .replicas = 3, .options = nullptr};
  contender.options.reset(contender.spec.default_options->New());
  contender.options->CopyFrom(*contender.spec.default_options);
  return contender;
}

// A coordinator and two participants, each one server or a group of `replicas`.
Contender committers(uint32_t replicas) {
  ProtocolSpec spec = two_phase_commit::spec();
  auto options = std::make_unique<two_phase_commit::wire::Options>();
  options->CopyFrom(*spec.default_options);
  options->set_replicas(static_cast<int32_t>(replicas));
  return {.spec = std::move(spec),
          .servers = 3 * replicas,
          .replicas = replicas,
          .options = std::move(options)};
}

void contend(benchmark::State& state, const Contender& contender) {
  constexpr Duration kWarmUp = 3s;  // until every node knows its leader
  const auto hot = static_cast<uint64_t>(state.range(0));
  const Duration length = kWarmUp + state.range(2) * 1ms;
  const WorldWork work = run_worlds(
      state, contender.spec,
      {.servers = contender.servers,
       .clients = 48,
       .length = length,
       .warm_up = kWarmUp,
       .replicas = contender.replicas,
       .distance = state.range(1) * 1ms,
       .options = contender.options.get(),
       .workload = "bank",
       .make_workload = [hot](Choices& choices, NodeId client) -> std::unique_ptr<Workload> {
         return std::make_unique<HotTransfers>(choices, client, hot);
       }});
  state.SetItemsProcessed(static_cast<int64_t>(work.ok));
  const double seconds = std::chrono::duration<double>(length - kWarmUp).count();
  state.counters["per_second"] =
      static_cast<double>(work.ok) / seconds / static_cast<double>(state.iterations());
}

// NOLINTBEGIN(readability-identifier-naming): tools/dev/contention_results selects these names
void BM_ContentionCalvin(benchmark::State& state) { contend(state, partitions()); }
void BM_ContentionGroups(benchmark::State& state) { contend(state, committers(3)); }
void BM_ContentionAlone(benchmark::State& state) { contend(state, committers(1)); }
// NOLINTEND(readability-identifier-naming)

// The short run is for the smoke test of this benchmark.
void near(benchmark::internal::Benchmark* benchmark) {
  benchmark->Unit(benchmark::kMillisecond)->Args({1, 0, 100});
  for (const int64_t hot : {10'000, 100, 10, 1}) benchmark->Args({hot, 0, 5000});
}
void far(benchmark::internal::Benchmark* benchmark) {
  for (const int64_t hot : {10'000, 100, 10, 1}) benchmark->Args({hot, 20, 5000});
}
BENCHMARK(BM_ContentionCalvin)->Apply(near)->Apply(far);
BENCHMARK(BM_ContentionGroups)->Apply(near)->Apply(far);
BENCHMARK(BM_ContentionAlone)->Apply(near);

}  // namespace
}  // namespace seedbed
