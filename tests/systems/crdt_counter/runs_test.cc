// Whole runs of the bank: weaknesses, merged reads, and the cost of many accounts.
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>
#include <string>

#include "protocols/crdt_counter/spec.h"
#include "tests/places/places.h"
#include "tests/storm.h"

namespace seedbed::crdt_counter {
namespace {

class BankRuns : public StormTest {
 protected:
  BankRuns() : StormTest(spec(), "") {}

  Scenario load(const std::string& name) const {
    std::stringstream text;
    text << std::ifstream(repository() + "/scenarios/crdt/" + name + ".textproto").rdbuf();
    return parse_scenario(text.str(), name, name, protocols);
  }
};

TEST_F(BankRuns, AtMostAThirdOfEverythingEndsAsAWeakness) {
  const Scenario scenario = load("everything_escrow");
  int weaknesses = 0;
  for (uint64_t seed = 1; seed <= 90; ++seed) {
    if (runner.run(scenario, seed).verdict == Verdict::kExpectedWeakness) ++weaknesses;
  }
  EXPECT_LE(weaknesses, 30);
}

TEST_F(BankRuns, MergedReadsAreNeverStale) { expect_passes(load("merged_reads"), 9); }

TEST_F(BankRuns, W4DoesNotExcuseAMergedReadThatSkipsAPeer) {
  EXPECT_EQ(broken(with("crdt_counter.read-skips-peer", load("merged_reads")), "PaidOnce", 30), 1u);
}

TEST_F(BankRuns, ALenderThatGivesNothingIsNoticed) {
  EXPECT_EQ(broken(with("crdt_counter.lends-nothing", load("escrow")), "RightsMove", 3), 1u);
}

// Counts the bytes that replicas save, send and report.
class ByteCount final : public EventSink {
 public:
  EventKinds interests() const override {
    return EventKinds(EventKind::kDurable, EventKind::kSend, EventKind::kProbe);
  }
  void on_event(const TraceEvent& event) override {
    bytes += event.payload != nullptr ? event.payload->ByteSizeLong() : event.bytes.size();
  }
  size_t bytes = 0;
};

TEST_F(BankRuns, BytesGrowLinearlyWithTheOperations) {
  const auto bytes_for = [&](int operations) {
    Scenario scenario = load("merged_reads");
    set_field(scenario, "options.max_whole_counters=8");
    set_field(scenario, "faults.dose[partition].slots=0");
    set_field(scenario, "workload.operations=" + std::to_string(operations));
    set_field(scenario, "faults.end_ms=" + std::to_string(20 * operations));
    ByteCount count;
    EXPECT_EQ(runner.run(scenario, 1, {.watchers = {&count}}).verdict, Verdict::kPass);
    return count.bytes;
  };
  EXPECT_LT(bytes_for(2000), 5 * bytes_for(500));
}

}  // namespace
}  // namespace seedbed::crdt_counter
