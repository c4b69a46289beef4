// The checks that use only what clients see, in runs with and without planted bugs.
#include <gtest/gtest.h>

#include <cstdint>
#include <string_view>

#include "protocols/crdt_counter/spec.h"
#include "tests/storm.h"

namespace seedbed::crdt_counter {
namespace {

constexpr std::string_view kWithFinalReads = R"(
  description: "counters under partitions, crashes and duplicates, with final reads"
  protocol: "crdt_counter"
  options { final_reads: true }
  workload { kind: "counter" operations: 100 keys: 2 attempts: 1 minimum_ok_percent: 20 }
  network { duplicate_permille { max: 100 } }
  faults {
    end_ms: 5000
    dose { fault: "partition" slots: 2 }
    dose { fault: "crash" slots: 4 duration_ms { min: 20 max: 300 } }
  }
)";

class ClientChecksTest : public StormTest {
 protected:
  ClientChecksTest() : StormTest(spec(), kWithFinalReads) {}

  uint64_t broken_by(std::string_view mutant, std::string_view check) {
    return broken(with(mutant, storm()), check, 20);
  }
};

TEST_F(ClientChecksTest, CorrectReplicasPass) { expect_passes(storm(), 30); }

TEST_F(ClientChecksTest, ClientsSeeLostAndRepeatedIncrements) {
  EXPECT_EQ(broken_by("crdt_counter.b07-memory-only", "ReadsIncludeUpdates"), 1u);
  EXPECT_EQ(broken_by("crdt_counter.b14-count-twice", "ReadsIncludeUpdates"), 1u);
}

TEST_F(ClientChecksTest, ClientsSeeReplicasDiverge) {
  EXPECT_EQ(broken_by("crdt_counter.greater-value-wins", "FinalReadsAgree"), 1u);
}

TEST_F(ClientChecksTest, OnlyAReplicaThatIgnoresItsOwnPaymentsOverdrawsAlone) {
  const Scenario bank = storm(
      {"workload.kind=bank", "workload.think_ms=0..5", "clients=4", "disk.sync_mean_us=20000"});
  EXPECT_EQ(broken(bank, "NoLocalOverdraft", 10), 0u);
  EXPECT_EQ(broken(with("crdt_counter.forgets-unsaved", bank), "NoLocalOverdraft", 40), 1u);
}

}  // namespace
}  // namespace seedbed::crdt_counter
