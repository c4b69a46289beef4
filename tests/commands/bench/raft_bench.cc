// Raft: what a run of a real protocol costs, without checks and with every check on, beside each
// other. Rates are per second of processor time.
//
//   seedbed_bench --benchmark_filter=Raft --benchmark_repetitions=5
//                 --benchmark_enable_random_interleaving=true
//
// RaftIdle: five servers, 50 ms heartbeats, no client; the rate is simulated seconds.
// RaftSaturated/N: five servers and N clients for a simulated second, each of which puts 64 bytes,
// waits for the answer and puts again; the rate is operations that were acknowledged. The network
// and the disks have the delays that scenarios have by default, and no faults. MiB is what the last
// run took of its arena. RaftUnbatched: the same, with one entry in a message (§10.2.2 of Ongaro's
// dissertation without the batches; what comes to the disk while it syncs, it still takes at once).
#include <benchmark/benchmark.h>
#include <fmt/format.h>

#include <memory>

#include "protocols/raft/raft.pb.h"
#include "protocols/raft/spec.h"
#include "tests/commands/bench/protocol_world.h"

namespace seedbed {
namespace {

struct RaftShape {
  uint32_t clients = 0;
  Duration length{};
  bool checks = false;
  bool batches = true;
};

// Puts of 64 bytes, each different, on a thousand keys.
class Puts final : public Workload {
 public:
  explicit Puts(NodeId client) : client_(client) {}
  Operation next(uint64_t put) override {
    const uint64_t key = mix(number(client_), put) % 1000;
    return Operation::put(fmt::format("k{}", key),
                          fmt::format("{:032}{:032}", number(client_), put));
  }

 private:
  NodeId client_;
};

uint64_t run_raft(benchmark::State& state, const RaftShape& shape) {
  const ProtocolSpec spec = raft::spec();
  auto options = dynamic_cast<const raft::wire::Options&>(*spec.default_options);
  if (!shape.batches) options.set_max_batch_bytes(1);  // a message holds one entry
  return run_worlds(state, spec,
                    {.servers = 5,
                     .clients = shape.clients,
                     .length = shape.length,
                     .checks = shape.checks,
                     .options = &options,
                     .workload = {},
                     .make_workload = [](Choices&,
                                         NodeId client) { return std::make_unique<Puts>(client); }})
      .ok;
}

void idle(benchmark::State& state, bool checks) {
  constexpr Duration kLength = 60s;
  run_raft(state, {.length = kLength, .checks = checks});
  const double seconds =
      static_cast<double>(kLength / 1s) * static_cast<double>(state.iterations());
  state.counters["sim_s/s"] = benchmark::Counter(seconds, benchmark::Counter::kIsRate);
}
void BM_RaftIdle(benchmark::State& state) { idle(state, false); }
void BM_RaftIdleChecked(benchmark::State& state) { idle(state, true); }
BENCHMARK(BM_RaftIdle)->Unit(benchmark::kMillisecond);
BENCHMARK(BM_RaftIdleChecked)->Unit(benchmark::kMillisecond);

void saturated(benchmark::State& state, bool checks, bool batches = true) {
  const auto clients = static_cast<uint32_t>(state.range(0));
  const uint64_t operations =
      run_raft(state, {.clients = clients, .length = 1s, .checks = checks, .batches = batches});
  state.SetItemsProcessed(static_cast<int64_t>(operations));
}
void BM_RaftSaturated(benchmark::State& state) { saturated(state, false); }
void BM_RaftSaturatedChecked(benchmark::State& state) { saturated(state, true); }
void BM_RaftUnbatched(benchmark::State& state) { saturated(state, false, false); }
void BM_RaftUnbatchedChecked(benchmark::State& state) { saturated(state, true, false); }
BENCHMARK(BM_RaftSaturated)->Arg(8)->Arg(64)->Arg(250)->Unit(benchmark::kMillisecond);
BENCHMARK(BM_RaftSaturatedChecked)->Arg(8)->Arg(64)->Arg(250)->Unit(benchmark::kMillisecond);
BENCHMARK(BM_RaftUnbatched)->Arg(8)->Unit(benchmark::kMillisecond);
BENCHMARK(BM_RaftUnbatchedChecked)->Arg(8)->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace seedbed
