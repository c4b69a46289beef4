// Whole runs of dynamo: the cart on both sides of a partition, weaknesses, and bad input.
#include <gtest/gtest.h>

#include <array>
#include <fstream>
#include <functional>
#include <memory>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/dynamo/client_values.h"
#include "protocols/dynamo/core/versions.h"
#include "protocols/dynamo/spec.h"
#include "sim/check/payload.h"
#include "sim/core/arena/arena.h"
#include "sim/history/history.pb.h"
#include "sim/run/run.h"
#include "sim/run/scenario.h"
#include "tests/pattern/pattern.h"
#include "tests/places/places.h"

namespace seedbed::dynamo {
namespace {

bool has_text(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

uint64_t count_of(const RunResult& result, std::string_view probe) {
  for (const auto& [name, count] : result.probes) {
    if (name == probe) return count;
  }
  ADD_FAILURE() << "no probe " << probe;
  return 0;
}

CheckStatus status_of(const RunResult& result, std::string_view check) {
  for (const CheckResult& one : result.checks) {
    if (one.name == check) return one.status;
  }
  ADD_FAILURE() << "no check " << check;
  return CheckStatus::kInconclusive;
}

// The results of all successful reads.
class ReadResults final : public EventSink {
 public:
  EventKinds interests() const override { return EventKinds(EventKind::kReturn); }
  void on_event(const TraceEvent& event) override {
    if (event.name != kRead || outcome_from(event.value) != Outcome::kOk) return;
    const RunArena::Outside outside;
    results.push_back(payload_if<history::Operation>(event)->output());
  }
  std::vector<std::string> results;
};

class DynamoRuns : public ::testing::Test {
 protected:
  Scenario load(const std::string& name, const std::vector<std::string>& fields = {},
                std::string_view mutant = "") const {
    std::stringstream text;
    text << std::ifstream(repository() + "/scenarios/dynamo/" + name + ".textproto").rdbuf();
    Scenario scenario = parse_scenario(text.str(), name, name, protocols);
    set_fields(scenario, fields);
    if (!mutant.empty()) set_mutant(scenario, mutant);
    return scenario;
  }

  // c7 is with n1 to n3, and c8 with n4 to n6, for as long as both update the cart.
  RunResult run_split_cart(const std::vector<std::string>& fields, ReadResults* reads) {
    Scenario scenario = load("cart", fields);
    scenario.data.mutable_faults()->clear_dose();
    const Fault partition{.id = 1,
                          .kind = FaultKind::kPartition,
                          .begin = {.at = kStart + 1ms},
                          .duration = 8s,
                          .targets = {NodeId{1}, NodeId{2}, NodeId{3}, NodeId{7}},
                          .others = {NodeId{4}, NodeId{5}, NodeId{6}, NodeId{8}}};
    return runner.run(scenario, 1, {.watchers = {reads}, .more_faults = {{partition}}});
  }

  bool any_seed(const Scenario& scenario, const std::function<bool(const RunResult&)>& holds) {
    for (uint64_t seed = 1; seed <= 30; ++seed) {
      if (holds(runner.run(scenario, seed))) return true;
    }
    return false;
  }
  bool is_violated(const Scenario& scenario, std::string_view check) {
    return any_seed(scenario, [&](const RunResult& result) {
      return status_of(result, check) == CheckStatus::kViolation;
    });
  }

  std::string load_error(const std::string& name, const std::vector<std::string>& fields) const {
    try {
      load(name, fields);
    } catch (const ConfigError& error) {
      return error.what();
    }
    return "";
  }

  std::array<ProtocolSpec, 1> protocols{spec()};
  Runner runner;
};

TEST_F(DynamoRuns, ACartWrittenOnBothSidesOfAPartitionIsReadAsTwoSiblings) {
  ReadResults reads;
  const RunResult result = run_split_cart({}, &reads);
  EXPECT_EQ(result.reason_check, "FreshReads") << result.reason;
  EXPECT_EQ(result.verdict, Verdict::kExpectedWeakness);
  EXPECT_GT(count_of(result, "dynamo.hint_delivered"), 0u);
  EXPECT_EQ(status_of(result, "Converged"), CheckStatus::kPass);
  ASSERT_EQ(reads.results.size(), 6u);
  for (const std::string& cart : reads.results) {
    EXPECT_TRUE(Regex(R"(\{"apple=[0-9]", "pear=[0-9]"\})").matches(cart)) << cart;
  }
}

TEST_F(DynamoRuns, ACrdtCartMergesItself) {
  ReadResults reads;
  run_split_cart({"options.carts=CRDT"}, &reads);
  ASSERT_EQ(reads.results.size(), 6u);
  for (const std::string& cart : reads.results) {
    EXPECT_TRUE(Regex(R"(\{apple: [0-9], pear: [0-9]\})").matches(cart)) << cart;
  }
}

TEST_F(DynamoRuns, StrictQuorumsStoreNoHintsAndReadNothingStale) {
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    const RunResult result = runner.run(load("sloppy", {"options.strict=true"}), seed);
    EXPECT_EQ(count_of(result, "dynamo.hint_stored"), 0u);
    EXPECT_EQ(count_of(result, "dynamo.stale_read"), 0u);
    EXPECT_EQ(status_of(result, "FreshReads"), CheckStatus::kPass);
  }
}

TEST_F(DynamoRuns, TenOfAHundredServersJoinAndTenLeave) {
  const RunResult result = runner.run(load("hundred_nodes", {"workload.kind=key_value"}), 2);
  EXPECT_EQ(result.verdict, Verdict::kPass) << result.reason;
  EXPECT_EQ(count_of(result, "dynamo.joined"), 10u);
  EXPECT_EQ(count_of(result, "dynamo.left"), 10u);
  EXPECT_GT(count_of(result, "dynamo.tombstone_reaped"), 0u);
}

TEST_F(DynamoRuns, AntiEntropyRefillsAWipedDisk) {
  const Scenario scenario =
      load("calm", {"workload.keys=40", "workload.think_ms=0..1", "workload.final_operations=1",
                    "faults.begin_ms=3000", "faults.bounds.disks_lost=1",
                    "faults.dose[wiped_disk].slots=1", "faults.dose[wiped_disk].odds_percent=100"});
  const RunResult result = runner.run(scenario, 1);
  EXPECT_FALSE(result.broken_assumptions.empty());
  EXPECT_GT(count_of(result, "dynamo.anti_entropy"), 10u);
  EXPECT_EQ(status_of(result, "Converged"), CheckStatus::kPass);
}

TEST_F(DynamoRuns, EachWeaknessShowsInItsScenario) {
  for (const auto& row : {std::pair{"inversion", "DYN-W1"}, std::pair{"sloppy", "DYN-W2"},
                          std::pair{"no_quorum", "DYN-W3"}, std::pair{"last_writer", "DYN-W4"},
                          std::pair{"skewed_clocks", "DYN-W5"}}) {
    const auto shows = [&](const RunResult& result) { return count_of(result, row.second) > 0; };
    EXPECT_TRUE(any_seed(load(row.first), shows)) << row.second;
  }
}

TEST_F(DynamoRuns, W1DoesNotExcuseAReadWithoutAQuorum) {
  EXPECT_TRUE(is_violated(load("inversion", {"options.r=2", "options.w=2"}, "dynamo.ignores-r"),
                          "MonotonicReads"));
}

TEST_F(DynamoRuns, W2ExcusesNeitherAnIncompleteQuorumNorAStrictOne) {
  EXPECT_TRUE(is_violated(load("sloppy", {}, "dynamo.ignores-r"), "FreshReads"));
  EXPECT_TRUE(is_violated(
      load("sloppy", {"options.strict=true"}, "dynamo.fallback-in-strict-quorum"), "FreshReads"));
}

TEST_F(DynamoRuns, W3DoesNotExcuseAWriteThatIsReportedAsFailed) {
  EXPECT_TRUE(
      is_violated(load("no_quorum", {"workload.attempts=1"}, "dynamo.ch20-fails-without-quorum"),
                  "FailedWritesAbsent"));
}

TEST_F(DynamoRuns, W4ExcusesNeitherALossToAnOlderVersionNorOneAmongSiblings) {
  EXPECT_TRUE(is_violated(load("last_writer", {}, "dynamo.repair-overwrites"), "NoWriteLost"));
  EXPECT_TRUE(is_violated(
      load("last_writer", {"options.conflicts=SIBLINGS"}, "dynamo.ch20-ignores-context"),
      "NoWriteLost"));
}

TEST_F(DynamoRuns, W5DoesNotExcuseMoreThanTheSkewExplains) {
  EXPECT_TRUE(
      is_violated(load("skewed_clocks", {"clocks.max_offset_ms=50"}, "dynamo.coarse-timestamps"),
                  "LaterWriteWins"));
}

TEST_F(DynamoRuns, W5DoesNotExcuseAWrongTimestampAfterAClockFaultHasEnded) {
  std::vector<Fault> jumps;
  for (const uint32_t server : {1, 2, 3}) {
    Fault& jump = jumps.emplace_back(Fault{.id = server,
                                           .kind = FaultKind::kClockJump,
                                           .begin = {.at = kStart + 1ms},
                                           .duration = 1ms,
                                           .targets = {NodeId{server}}});
    jump.magnitude = -5'000'000;
  }
  const Scenario scenario =
      load("skewed_clocks", {"clocks.max_offset_ms=0"}, "dynamo.coarse-timestamps");
  EXPECT_EQ(status_of(runner.run(scenario, 1, {.more_faults = {jumps}}), "LaterWriteWins"),
            CheckStatus::kViolation);
}

TEST_F(DynamoRuns, AtMostAThirdOfEverythingEndsAsAWeakness) {
  const Scenario scenario = load("everything");
  int weaknesses = 0;
  for (uint64_t seed = 1; seed <= 90; ++seed) {
    if (runner.run(scenario, seed).verdict == Verdict::kExpectedWeakness) ++weaknesses;
  }
  EXPECT_LE(weaknesses, 30);
}

TEST_F(DynamoRuns, ReadsAreCheckedAgainAfterAChangeOfTheRing) {
  const RunResult result = runner.run(load("churn"), 1);
  EXPECT_GT(count_of(result, "dynamo.read_after_move"), 0u);
  EXPECT_EQ(status_of(result, "FreshReads"), CheckStatus::kPass);
  // The ring changes before the first operation.
  EXPECT_TRUE(is_violated(load("churn", {"options.churn_ms=1"}, "dynamo.ignores-r"), "FreshReads"));
}

TEST_F(DynamoRuns, AServerThatIsDownBlocksTheRemovalOfTombstonesUnlessItHasDeparted) {
  const Fault crash{.id = 1,
                    .kind = FaultKind::kCrash,
                    .begin = {.at = kStart + 500ms},
                    .duration = 60s,
                    .targets = {NodeId{5}}};
  const auto removals_with = [&](const std::string& option) {
    const Scenario scenario =
        load("calm", {"options.leaving=1", "options.churn_ms=1", "faults.end_ms=20000", option});
    const RunResult result = runner.run(scenario, 1, {.more_faults = {{crash}}});
    EXPECT_EQ(status_of(result, "Converged"), CheckStatus::kPass);
    return count_of(result, "dynamo.tombstone_reaped");
  };
  // Without a departure, tombstones are removed only after the faults.
  EXPECT_GT(removals_with("options.depart_ms=50"), 2 * removals_with("options.depart_ms=0"));
}

TEST_F(DynamoRuns, ExactContextsCatchesBothAMissingAndAnExtraDot) {
  EXPECT_TRUE(is_violated(load("calm", {}, "dynamo.prunes-context"), "ExactContexts"));
  EXPECT_TRUE(is_violated(load("calm", {}, "dynamo.ch20-ignores-context"), "ExactContexts"));
}

// A client whose attempts are a function.
class ScriptedClient final : public Client {
 public:
  using Attempt = std::function<Response(const Operation& what, uint64_t operation)>;
  explicit ScriptedClient(Attempt attempt) : attempt_(std::move(attempt)) {}
  Response attempt(const Operation& what, uint64_t operation) override {
    return attempt_(what, operation);
  }
  bool retries_are_safe() const override { return false; }

 private:
  Attempt attempt_;
};

TEST_F(DynamoRuns, ClientsMergeCatchesAClientThatHidesSiblings) {
  protocols[0].make_client = [make = protocols[0].make_client](Env& env,
                                                               const seedbed::Setup& setup) {
    const std::shared_ptr<Client> real = make(env, setup);
    return std::make_unique<ScriptedClient>([real](const Operation& what, uint64_t operation) {
      const Response response = real->attempt(what, operation);
      return response.output.value_or("").starts_with('{') ? Response::absent() : response;
    });
  };
  EXPECT_TRUE(is_violated(load("calm"), "ClientsMerge"));
}

TEST_F(DynamoRuns, ClientsMergeCatchesAClientThatRefusesAFunctionOfItsValues) {
  protocols[0].make_client = [](Env&, const seedbed::Setup&) {
    return std::make_unique<ScriptedClient>(
        [](const Operation&, uint64_t) { return Response::fail(std::string(kNoSuchFunction)); });
  };
  EXPECT_TRUE(is_violated(load("calm", {"workload.operations=12"}), "ClientsMerge"));
}

// A server coordinates every write that is marked as forwarded.
TEST_F(DynamoRuns, PreferenceListsCatchesAStrictWriteThatIsNotForwardedToAnOwner) {
  protocols[0].make_client = [](Env& env, const seedbed::Setup&) {
    return std::make_unique<ScriptedClient>([&env](const Operation&, uint64_t operation) {
      wire::Put::Request put;
      *put.mutable_id() = to_wire({env.self(), operation});
      put.mutable_quorum()->set_n(1);
      put.mutable_quorum()->set_r(1);
      put.mutable_quorum()->set_w(1);
      put.set_forwarded(true);
      (void)env.call<wire::Put>(NodeId{static_cast<uint32_t>(1 + operation % 2)}, put, 1s);
      return Response::info("unknown");
    });
  };
  const Scenario scenario = load("calm", {"workload.operations=12"});
  EXPECT_EQ(status_of(runner.run(scenario, 1), "PreferenceLists"), CheckStatus::kViolation);
}

class BlindPuts final : public Workload {
 public:
  Operation next(uint64_t number) override {
    return {.function = std::string(kBlindPut), .key = "k", .argument = std::to_string(number)};
  }
};

TEST_F(DynamoRuns, WithVisibleLossesOnlyALostWriteCountsOnlyIfAClientReadsTheWinner) {
  const Scenario scenario =
      load("skewed_clocks", {"clients=3", "options.visible_losses_only=true"});
  const auto counts = [&](std::string_view weakness) {
    return any_seed(scenario,
                    [&](const RunResult& result) { return count_of(result, weakness) > 0; });
  };
  EXPECT_TRUE(counts("DYN-W4"));
  EXPECT_TRUE(counts("DYN-W5"));
  protocols[0].own_workloads.front().make = [](Env&, const seedbed::Setup&, uint64_t) {
    return std::make_unique<BlindPuts>();
  };
  const auto losses_without_reads = [&](const std::string& option) {
    const RunResult result =
        runner.run(load("skewed_clocks", {"workload.kind=key_value", option}), 1);
    return count_of(result, "DYN-W4") + count_of(result, "DYN-W5");
  };
  EXPECT_GT(losses_without_reads("options.visible_losses_only=false"), 0u);
  EXPECT_EQ(losses_without_reads("options.visible_losses_only=true"), 0u);
}

TEST_F(DynamoRuns, ServersRejectAnImpossibleQuorumOrAMalformedContext) {
  protocols[0].make_client = [](Env& env, const seedbed::Setup&) {
    return std::make_unique<ScriptedClient>([&env](const Operation&, uint64_t operation) {
      const uint64_t flaw = operation % 4;
      wire::Put::Request put;
      *put.mutable_id() = to_wire({env.self(), operation});
      put.mutable_quorum()->set_n(flaw == 0 ? 4 : 3);
      put.mutable_quorum()->set_r(flaw == 1 ? 0 : 2);
      put.mutable_quorum()->set_w(flaw == 2 ? 4 : 2);
      put.set_context(flaw == 3 ? "x" : "");
      const auto response = env.call<wire::Put>(NodeId{1}, put, 1s);
      const bool is_rejected = response && response->status() == wire::REJECTED;
      return is_rejected ? Response::fail("rejected") : Response::info("not rejected");
    });
  };
  const RunResult result = runner.run(load("calm", {"workload.operations=12"}), 1);
  EXPECT_GE(result.operations.fail, 12u);
  EXPECT_EQ(result.operations.fail, result.operations.total());
  EXPECT_EQ(status_of(result, "FailedWritesAbsent"), CheckStatus::kPass);
}

TEST_F(DynamoRuns, ImpossibleOptionsAreRefusedWhenTheScenarioIsLoaded) {
  EXPECT_PRED2(has_text, load_error("calm", {"options.r=4"}), "R = 4 exceeds N = 3");
  EXPECT_PRED2(has_text, load_error("calm", {"options.w=4"}), "W = 4 exceeds N = 3");
  EXPECT_PRED2(has_text, load_error("calm", {"options.leaving=3"}), "needs 6 servers, not 5");
  EXPECT_PRED2(has_text, load_error("partitions", {"options.conflicts=LAST_WRITER"}), "SIBLINGS");
}

}  // namespace
}  // namespace seedbed::dynamo
