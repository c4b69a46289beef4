// Two-phase commit: what a transaction costs. Rates are per second of processor time.
//
//   seedbed_bench --benchmark_filter=TwoPhaseCommit --benchmark_repetitions=5
//                 --benchmark_enable_random_interleaving=true
//
// TwoPhaseCommit/P: one coordinator, P participants and 16 clients for a simulated second, who
// transfer between a hundred accounts, withdraw from others and read all of them now and then (the
// workload "bank"). The rate is transactions that ended ok; events and messages are those of the
// whole run for each of them.
#include <benchmark/benchmark.h>

#include "protocols/two_phase_commit/spec.h"
#include "tests/commands/bench/protocol_world.h"

namespace seedbed {
namespace {

void transactions(benchmark::State& state, bool checks) {
  const ProtocolSpec spec = two_phase_commit::spec();
  const WorldWork work = run_worlds(state, spec,
                                    {.servers = 1 + static_cast<uint32_t>(state.range(0)),
                                     .clients = 16,
                                     .length = 1s,
                                     .checks = checks,
                                     .options = spec.default_options,
                                     .workload = "bank",
                                     .make_workload = {}},
                                    true);
  state.SetItemsProcessed(static_cast<int64_t>(work.ok));
  const auto each = [&](uint64_t count) {
    return static_cast<double>(count) / static_cast<double>(work.ok);
  };
  state.counters["events"] = each(work.events);
  state.counters["messages"] = each(work.messages);
}
void BM_TwoPhaseCommit(benchmark::State& state) { transactions(state, false); }
void BM_TwoPhaseCommitChecked(benchmark::State& state) { transactions(state, true); }
BENCHMARK(BM_TwoPhaseCommit)->Arg(3)->Arg(9)->Unit(benchmark::kMillisecond);
BENCHMARK(BM_TwoPhaseCommitChecked)->Arg(3)->Arg(9)->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace seedbed
