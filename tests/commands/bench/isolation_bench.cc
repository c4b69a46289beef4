// Isolation of transactions, at all levels. Histories are made here, by a seed; items are
// transactions.
//
//   seedbed_bench --benchmark_filter=Isolation
#include <benchmark/benchmark.h>

#include "sim/check/isolation/isolation.h"
#include "tests/engine/check/transactions/toy_store.h"

namespace seedbed {
namespace {

void judge(benchmark::State& state, ToyStore store, IsolationLevel keeps) {
  store.transactions = static_cast<uint32_t>(state.range(0));
  const History history = toy_history(store);
  for (auto _ : state) {
    const IsolationVerdict verdict = judge_isolation(history);
    if (verdict.of(keeps) != LevelStatus::kKept) state.SkipWithError("wrong verdict");
  }
  state.SetItemsProcessed(state.iterations() * state.range(0));
}

void BM_IsolationListsSerial(benchmark::State& state) {
  judge(state, {.keys = 10, .appends_per_key = 100}, IsolationLevel::kStrictSerializable);
}
// The history comes from a store that allows write skew.
void BM_IsolationListsSnapshots(benchmark::State& state) {
  judge(state, {.strength = Strength::kSnapshot, .keys = 10, .appends_per_key = 100},
        IsolationLevel::kStrongSnapshot);
}
void BM_IsolationRegistersSerial(benchmark::State& state) {
  judge(state, {.lists = false, .clients = 20, .keys = 1000}, IsolationLevel::kStrictSerializable);
}

BENCHMARK(BM_IsolationListsSerial)->RangeMultiplier(10)->Range(1000, 1'000'000);
BENCHMARK(BM_IsolationListsSnapshots)->RangeMultiplier(10)->Range(1000, 1'000'000);
BENCHMARK(BM_IsolationRegistersSerial)->RangeMultiplier(10)->Range(1000, 1'000'000);

}  // namespace
}  // namespace seedbed
