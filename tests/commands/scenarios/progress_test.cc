// Slow is not stuck: correct systems pass on slow networks and disks and under load, while a system
// that stands still fails.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/registry.h"
#include "sim/explore/record.h"
#include "sim/run/plan/clients_only.h"
#include "sim/run/recheck.h"
#include "sim/run/run.h"
#include "sim/trace/reader.h"
#include "tests/places/places.h"

namespace seedbed {
namespace {

constexpr std::string_view kOcean =
    "network { latency_min_us: 60000 latency_mean_us: 75000 latency_max_us: 150000 } ";
constexpr std::string_view kSlowGossip =
    "options { gossip_interval_ms: 1000 final_reads: true } servers: 9 clients: 9 ";

::testing::AssertionResult says(const RunResult& result, std::string_view words) {
  return ::testing::AssertionResult(result.reason.find(words) != std::string::npos)
         << result.reason;
}

class Progress : public ::testing::Test {
 protected:
  Scenario parse(const std::string& text, const std::vector<std::string>& settings = {}) const {
    Scenario scenario = parse_scenario(text, "test", "test", protocols);
    set_fields(scenario, settings);
    return scenario;
  }
  Scenario shipped(const std::string& name, const std::vector<std::string>& settings = {}) const {
    std::stringstream text;
    text << std::ifstream(fmt::format("{}/scenarios/{}.textproto", repository(), name)).rdbuf();
    return parse(text.str(), settings);
  }
  Scenario slow_gossip(const std::vector<std::string>& settings = {}) const {
    return parse(fmt::format("protocol: 'crdt' {}{} workload {{ kind: 'objects' operations: 90 }}",
                             kSlowGossip, kOcean),
                 settings);
  }

  // Also expects that the run's trace gets the same verdict and reason.
  RunResult run(const Scenario& scenario, uint64_t seed = 1) {
    std::string file;
    RunResult live =
        record_run(runner, scenario, seed, {}, [&](std::string_view bytes) { file.append(bytes); });
    TraceReader reader(file, "test.seedtrace");
    const RunResult offline = recheck(reader, recorded_run(reader, protocols));
    EXPECT_EQ(offline.verdict, live.verdict);
    EXPECT_EQ(offline.reason, live.reason);
    return live;
  }
  void expect_pass(const Scenario& scenario, uint64_t seed = 1) {
    const RunResult result = run(scenario, seed);
    EXPECT_EQ(to_string(result.verdict), "pass") << result.reason_check << ": " << result.reason;
  }

  std::vector<ProtocolSpec> protocols = all_protocols();
  Runner runner;
};

TEST_F(Progress, ClientsWorkOffTheirBacklogOnASlowDisk) {
  Scenario scenario = shipped("saga/calm", {"disk.sync_mean_us=60000"});
  expect_pass(scenario);
  set_mutant(scenario, "saga.provider-asked-once");
  EXPECT_EQ(run(scenario).verdict, Verdict::kLiveness);
}

TEST_F(Progress, ClientsWorkOffTheirBacklogOnASlowNetwork) {
  expect_pass(shipped("two_phase_commit/books", {"network.latency_mean_us=30000"}));
}

TEST_F(Progress, AStatedDeadlineForClientsIsBindingAndNamed) {
  const RunResult result =
      run(shipped("saga/calm", {"disk.sync_mean_us=60000", "limits.finish_ms=10000"}));
  EXPECT_EQ(result.verdict, Verdict::kLiveness);
  EXPECT_TRUE(says(result, "still advancing when limits.finish_ms = 10000 ended"));
}

TEST_F(Progress, WithAStatedBoundAProtocolThatDoesNotAskForItKeepsTheDefaultDeadline) {
  std::ranges::find(protocols, "saga", &ProtocolSpec::name)->ends_by_progress = false;
  expect_pass(shipped("saga/calm", {"disk.sync_mean_us=60000"}));
  const RunResult result =
      run(shipped("saga/calm", {"disk.sync_mean_us=60000", "limits.progress_ms=10000"}));
  EXPECT_EQ(result.verdict, Verdict::kLiveness);
  EXPECT_EQ(result.run_end, RunEnd::kTimeLimit);
}

TEST_F(Progress, ARunThatAdvancesUntilItsLimitOfEventsIsInconclusive) {
  Scenario scenario = shipped("saga/calm", {"disk.sync_mean_us=60000"});
  set_field(scenario, fmt::format("limits.events={}", runner.run(scenario, 1).events - 500));
  EXPECT_EQ(run(scenario).verdict, Verdict::kInconclusive);
}

TEST_F(Progress, ReplicasThatGossipSlowlyConverge) {
  expect_pass(slow_gossip());
  expect_pass(parse(fmt::format(
      "protocol: 'crdt_counter' {} workload {{ kind: 'counter' operations: 90 }}", kSlowGossip)));
}

TEST_F(Progress, FinalReadsWaitForGossipWithoutTheChecksOfTheWorld) {
  Scenario scenario = slow_gossip();
  const RunResult whole = runner.run(scenario, 1);
  keep_client_checks(scenario);
  const RunResult seen_by_clients = runner.run(scenario, 1);
  EXPECT_EQ(seen_by_clients.verdict, Verdict::kPass) << seen_by_clients.reason;
  EXPECT_EQ(seen_by_clients.trace_hash, whole.trace_hash);
}

TEST_F(Progress, GossipMayBeRarerThanTheBoundOnProgress) {
  expect_pass(slow_gossip({"options.gossip_interval_ms=30000"}));
}

TEST_F(Progress, AStatedDeadlineForServersIsBindingAndNamed) {
  const RunResult result = run(slow_gossip({"limits.settle_ms=2000"}));
  EXPECT_EQ(result.reason_check, "Converged");
  EXPECT_TRUE(says(result, "still advancing when limits.settle_ms = 2000 ended"));
}

TEST_F(Progress, AComponentKeepsTheRunGoing) {
  expect_pass(
      parse("servers: 9 component { name: 'store' protocol: 'crdt' clients: 9 "
            "options { gossip_interval_ms: 1000 } } workload { kind: 'objects' operations: 90 }"));
}

TEST_F(Progress, AFollowerMayTakeLongToReceiveASnapshot) {
  constexpr uint64_t kSeed = 94009792;  // a follower needs two snapshots of 370 kB
  Scenario scenario = shipped("raft/everything");
  scenario.data.clear_draw();
  const std::vector<std::string> settings{"options.twin=true",
                                          "options.single_server_changes=true",
                                          "options.snapshot_entries=3",
                                          "options.no_pre_vote=true",
                                          "options.snapshot_chunk_bytes=1024",
                                          "options.session_timeout_ms=1500",
                                          "options.max_sessions=7",
                                          "workload.kind=append",
                                          "workload.keys=1",
                                          "workload.odd_data_percent=50",
                                          "workload.impatient_percent=10",
                                          "workload.final_operations=10",
                                          "clients=7",
                                          "network.latency_mean_us=4000"};
  set_fields(scenario, settings);
  EXPECT_EQ(runner.run(scenario, kSeed).verdict, Verdict::kPass);
  set_field(scenario, "limits.settle_ms=4000");
  EXPECT_TRUE(says(runner.run(scenario, kSeed), "still advancing when limits.settle_ms = 4000"));
}

TEST_F(Progress, WorkThatStandsStillFailsAfterTheBound) {
  Scenario scenario = shipped("saga/calm", {"limits.progress_ms=7000"});
  set_mutant(scenario, "saga.provider-asked-once");
  const RunResult result = run(scenario);
  EXPECT_EQ(result.verdict, Verdict::kLiveness);
  EXPECT_TRUE(says(result, "(limits.progress_ms = 7000)"));
  EXPECT_FALSE(says(result, "still advancing"));
}

TEST_F(Progress, TransactionsCommitAcrossAnOcean) {
  expect_pass(parse(fmt::format(
      "protocol: 'two_phase_commit' servers: 4 clients: 2 {} options {{ lock_wait_ms: 2000 "
      "vote_wait_ms: 2000 idle_ms: 5000 inquire_after_ms: 1000 request_timeout_ms: 5000 "
      "open_ms: 5000 }} workload {{ kind: 'bank' operations: 100 keys: 12 }}",
      kOcean)));
}

TEST_F(Progress, OrdersCompleteAcrossAnOcean) {
  const std::string shop = fmt::format(
      "clients: 2 {} workload {{ kind: 'purchases' operations: 20 }} "
      "options {{ request_timeout_ms: 10000 }}",
      kOcean);
  expect_pass(parse("protocol: 'saga' servers: 6 " + shop,
                    {"options.deadline_ms=8000", "options.operator_after_ms=10000"}));
  expect_pass(parse("protocol: 'choreography' servers: 7 " + shop));
}

TEST_F(Progress, VotesThatTakeLongerThanHalfAnAttemptAreJudged) {
  expect_pass(
      shipped("two_phase_commit/calm",
              {"network={latency_min_us:30000 latency_mean_us:30500}", "workload.operations=60"}));
}

TEST_F(Progress, ATimeoutBelowTheRoundTripIsABrokenAssumption) {
  const RunResult result = run(
      shipped("raft/calm",
              {"network={latency_min_us:400000 latency_mean_us:400000 latency_max_us:400000}"}));
  EXPECT_EQ(result.verdict, Verdict::kAssumptionBroken);
  EXPECT_TRUE(says(result,
                   "options.election_timeout_ms is 150, but must be at least "
                   "1602 for 2 round trips of 800.0 ms and 2 syncs of 1.0 ms"));
}

TEST_F(Progress, ABrokenTimingAssumptionExcusesNoViolation) {
  Scenario scenario = shipped("raft/calm", {"disk.sync_mean_us=80000"});
  set_mutant(scenario, "raft.b10-vote-before-sync");
  const RunResult result = run(scenario);
  EXPECT_EQ(std::ranges::count(result.probes, Tally::value_type("timing assumption broken", 1)), 1);
  EXPECT_EQ(result.verdict, Verdict::kViolation);
}

TEST_F(Progress, RetriesDoNotFloodTheLogOfAPrimary) {
  expect_pass(
      parse("protocol: 'primary_backup' servers: 6 clients: 12 options { entries_per_message: 1 } "
            "network { latency_min_us: 25000 latency_mean_us: 25000 } faults { end_ms: 2000 } "
            "workload { kind: 'append' operations: 240 keys: 12 minimum_ok_percent: 95 }"));
}

TEST_F(Progress, ARelayWorksOffItsBacklogAfterTheLeastQuietTime) {
  const std::vector<std::string> settings{"options.batch_events=1", "options.poll_ms=400",
                                          "faults.end_ms=2000", "workload.operations=100",
                                          "workload.think_ms=0..10"};
  Scenario scenario = shipped("outbox/calm", settings);
  set_field(scenario, "limits.min_settle_ms=4000");
  expect_pass(scenario);
  set_field(scenario, "limits.settle_ms=4000");
  EXPECT_TRUE(says(run(scenario), "still advancing when limits.settle_ms = 4000"));
}

TEST_F(Progress, GroupsWithoutAnOptionForItElectLeadersAcrossAnOcean) {
  expect_pass(shipped("sharding/calm", {"zones=3", "network.zone_round_trip_ms=300",
                                        "options.max_pause_ms=15000", "workload.operations=40"}));
}

TEST_F(Progress, ManyShardsElectLeadersOnOneSlowDisk) {
  expect_pass(shipped("tradeoffs/shards", {"disk.sync_mean_us=68000", "workload.operations=40"}));
}

TEST_F(Progress, AThrottledCopyIsNotStuck) {
  const Scenario scenario = shipped(
      "migration/crashes", {"disk.sync_mean_us=2024", "clients=5", "options.throttle_ms=4828"});
  EXPECT_NE(run(scenario, 838538627).verdict, Verdict::kLiveness);
}

TEST_F(Progress, ACartStaysStaleWhileTimeoutsSendReadsToFallbacks) {
  const Scenario scenario =
      shipped("journey/partitions", {"network.latency_min_us=3230", "network.latency_mean_us=16148",
                                     "network.latency_max_us=1614760"});
  EXPECT_EQ(run(scenario, 366261632).verdict, Verdict::kExpectedWeakness);
}

TEST_F(Progress, AClientThatOutwaitsTheBoundIsExcusedOnlyWithFaults) {
  const RunResult result =
      run(shipped("two_phase_commit/comebacks",
                  {"clients=12", "options.request_timeout_ms=26488", "limits.progress_ms=10000"}),
          409954959);
  EXPECT_TRUE(says(result, "options.request_timeout_ms is 26488, but must be below 10000"));
  EXPECT_EQ(run(shipped("two_phase_commit/no_timeouts",
                        {"workload.operations=100000", "limits.finish_ms=100"}))
                .verdict,
            Verdict::kLiveness);
}

TEST_F(Progress, DriftingClocksKeepTheDeadlinesOnlyWithAStatedBound) {
  Scenario scenario = parse(
      "protocol: 'cockroach' clients: 1 network { latency_mean_us: 15000 } "
      "faults { end_ms: 1000 } workload { kind: 'bank' operations: 200 }");
  expect_pass(scenario);
  set_field(scenario, "clocks.max_drift_ppm=100");
  expect_pass(scenario);
  set_field(scenario, "limits.progress_ms=10000");
  EXPECT_TRUE(says(run(scenario), "still advancing when limits.finish_ms = 10000"));
}

TEST_F(Progress, FortyClientsOnOneKeyGetAVerdict) {
  const Scenario scenario = parse(
      "protocol: 'raft' servers: 9 clients: 40 workload { kind: 'register' operations: 1000 "
      "keys: 1 } faults { end_ms: 10000 "
      "dose { fault: 'partition' slots: 3 duration_ms { min: 500 max: 2000 } } "
      "dose { fault: 'crash' slots: 3 duration_ms { min: 100 max: 2000 } } }");
  for (const uint64_t seed : {1, 2}) {
    const RunResult result = runner.run(scenario, seed);
    EXPECT_EQ(result.verdict, Verdict::kPass) << seed << ": " << result.reason;
  }
}

}  // namespace
}  // namespace seedbed
