// Whole runs of cockroach: its mechanisms under faults, what is excused and what is not, and bad
// input.
#include <gtest/gtest.h>

#include <array>
#include <fstream>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/cockroach/options.pb.h"
#include "protocols/cockroach/spec.h"
#include "sim/core/check.h"
#include "sim/run/run.h"
#include "sim/run/scenario.h"
#include "tests/places/places.h"

namespace seedbed::cockroach {
namespace {

uint64_t count_of(const RunResult& result, std::string_view probe) {
  for (const auto& [name, count] : result.probes) {
    if (name == probe) return count;
  }
  ADD_FAILURE() << "no probe " << probe;
  return 0;
}

CheckResult result_of(const RunResult& result, std::string_view check) {
  for (const CheckResult& one : result.checks) {
    if (one.name == check) return one;
  }
  ADD_FAILURE() << "no check " << check;
  return {};
}

bool is_sound(const RunResult& result) {
  return result.verdict == Verdict::kPass || result.verdict == Verdict::kExpectedWeakness;
}

class CockroachRuns : public ::testing::Test {
 protected:
  Scenario load(const std::string& name, const std::vector<std::string>& fields = {},
                std::string_view mutant = "") const {
    std::stringstream text;
    text << std::ifstream(repository() + "/scenarios/cockroach/" + name + ".textproto").rdbuf();
    Scenario scenario = parse_scenario(text.str(), name, name, protocols);
    set_fields(scenario, fields);
    if (!mutant.empty()) set_mutant(scenario, mutant);
    return scenario;
  }

  // The result of `check` in the first run in which it is a violation.
  CheckResult first_violation(const Scenario& scenario, std::string_view check) {
    for (uint64_t seed = 1; seed <= 20; ++seed) {
      CheckResult result = result_of(runner.run(scenario, seed), check);
      if (result.status == CheckStatus::kViolation) return result;
    }
    ADD_FAILURE() << check << " was never violated";
    return {};
  }

  // The finding of `check` if the checks are told other options than the servers have.
  std::string misled_finding(Scenario scenario, std::string_view check, const wire::Options& told) {
    ProtocolSpec misled = protocols.front();
    wire::Options options;
    for (CheckSpec& spec : misled.checks) {
      if (spec.name != check) continue;
      spec.make = [&, make = spec.make](seedbed::Setup setup) {
        options = setup.options_as<wire::Options>();
        options.MergeFrom(told);
        setup.options = &options;
        return make(setup);
      };
    }
    scenario.protocol = &misled;
    return first_violation(scenario, check).message;
  }

  std::string objection_to(const std::vector<std::string>& fields) const {
    try {
      load("calm", fields);
    } catch (const ConfigError& error) {
      return error.what();
    }
    return "";
  }

  const std::array<ProtocolSpec, 1> protocols{spec()};
  Runner runner;
};

TEST_F(CockroachRuns, EveryWorkloadSurvivesPartitionsAndSplits) {
  for (const std::string& workload : protocols.front().workloads) {
    const RunResult result = runner.run(load("partitions", {"workload.kind=" + workload}), 1);
    EXPECT_TRUE(is_sound(result)) << workload << ": " << result.reason;
  }
}

TEST_F(CockroachRuns, EverythingIsSoundAndReachesEveryMechanism) {
  const Scenario scenario = load("everything");
  const auto& expected = scenario.data.expect().campaign_probe();
  std::vector<std::string> unreached(expected.begin(), expected.end());
  int weaknesses = 0;
  for (uint64_t seed = 1; seed <= 60; ++seed) {
    const RunResult result = runner.run(scenario, seed);
    EXPECT_TRUE(is_sound(result)) << "seed " << seed << ": " << result.reason;
    weaknesses += result.verdict == Verdict::kExpectedWeakness ? 1 : 0;
    std::erase_if(unreached, [&](const std::string& probe) { return count_of(result, probe) > 0; });
  }
  EXPECT_EQ(unreached, std::vector<std::string>());
  EXPECT_LE(weaknesses, 6);
}

TEST_F(CockroachRuns, TheModelAndTheClientsBothNoticeAPhantom) {
  EXPECT_TRUE(is_sound(runner.run(load("scans"), 1)));
  Scenario wrong = load("scans", {}, "cockroach.refresh-skips-gaps");
  const CheckResult found = first_violation(wrong, "SnapshotReads");
  EXPECT_TRUE(found.message.ends_with("a phantom")) << found.message;
  EXPECT_EQ(found.contrast.keys.size(), 1U);
  const ProtocolSpec by_clients = judged_by(Evidence::kClients, protocols.front());
  wrong.protocol = &by_clients;
  EXPECT_FALSE(first_violation(wrong, "NoPhantoms").contrast.keys.empty());
}

TEST_F(CockroachRuns, MissingHeartbeatsAreNoticed) {
  wire::Options told;
  told.set_heartbeat_ms(5);
  const Scenario scenario = load("crashes", {"options.check_aborts=true"});
  EXPECT_TRUE(is_sound(runner.run(scenario, 1)));
  EXPECT_NE(misled_finding(scenario, "Heartbeats", told).find("no HeartbeatTxn"),
            std::string::npos);
}

TEST_F(CockroachRuns, TimeoutsThatStrikeEarlyAreNoticed) {
  const Scenario scenario =
      load("crashes", {"options.check_aborts=true", "options.statement_timeout_ms=100",
                       "faults.buggify_permille=0..0"});
  const auto expect_finding = [&](void (wire::Options::*set)(int32_t), std::string_view text) {
    wire::Options told;
    (told.*set)(60'000);
    const std::string finding = misled_finding(scenario, "AbortsJustified", told);
    EXPECT_NE(finding.find(text), std::string::npos) << finding;
  };
  expect_finding(&wire::Options::set_heartbeat_ms, "a push aborts");
  expect_finding(&wire::Options::set_idle_timeout_ms, "drops the session");
  expect_finding(&wire::Options::set_statement_timeout_ms, "gives up a statement");
}

TEST_F(CockroachRuns, WithoutParallelCommitsNoTransactionCommitsImplicitly) {
  EXPECT_GT(count_of(runner.run(load("calm"), 1), "cockroach.implicit_commit"), 0U);
  const RunResult serial = runner.run(load("calm", {"options.parallel_commits=false"}), 1);
  EXPECT_TRUE(is_sound(serial)) << serial.reason;
  EXPECT_EQ(count_of(serial, "cockroach.implicit_commit"), 0U);
}

TEST_F(CockroachRuns, AnAmbiguousCommitIsReportedAsUnknown) {
  const Scenario scenario = load("crashes", {"options.idempotency_keys=false"});
  uint64_t unknown = 0;
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    const RunResult result = runner.run(scenario, seed);
    EXPECT_TRUE(is_sound(result)) << result.reason;
    unknown += result.operations.info;
  }
  EXPECT_GT(unknown, 0U);
}

TEST_F(CockroachRuns, TheUncertaintyIntervalCuresAStaleRead) {
  const RunResult stale = runner.run(load("uncertainty", {}, "cockroach.ignores-uncertainty"), 1);
  EXPECT_EQ(result_of(stale, "Linearizable").status, CheckStatus::kViolation);
  const RunResult cured = runner.run(load("uncertainty"), 1);
  EXPECT_EQ(result_of(cured, "Linearizable").status, CheckStatus::kPass);
  EXPECT_GT(count_of(cured, "cockroach.uncertain_read"), 0U);
}

TEST_F(CockroachRuns, AReaderSeesACausalReverse) {
  const RunResult result = runner.run(load("causal_reverse"), 83);
  EXPECT_EQ(result.verdict, Verdict::kExpectedWeakness);
  EXPECT_EQ(result_of(result, "Serializable").status, CheckStatus::kPass);
  EXPECT_EQ(result_of(result, "StrictSerializable").weakness, "CRDB-W1");
  EXPECT_EQ(result_of(result, "ExternalConsistency").weakness, "CRDB-W1");
}

// The checks are told a smaller offset than the clocks have.
TEST_F(CockroachRuns, CausalReverseExcusesNothingBeyondTheMaximumOffset) {
  const Scenario exact = load("causal_reverse", {"clocks.max_offset_ms=0"});
  ProtocolSpec misled = protocols.front();
  for (CheckSpec& check : misled.checks) {
    check.make = [&exact, make = check.make](seedbed::Setup setup) {
      setup.scenario = &exact.data;
      return make(setup);
    };
  }
  Scenario scenario = load("causal_reverse");
  scenario.protocol = &misled;
  EXPECT_EQ(result_of(runner.run(scenario, 83), "ExternalConsistency").status,
            CheckStatus::kViolation);
  misled = judged_by(Evidence::kClients, misled);
  const CheckResult seen = result_of(runner.run(scenario, 83), "StrictSerializable");
  EXPECT_TRUE(seen.message.starts_with("beyond the maximum offset")) << seen.message;
}

TEST_F(CockroachRuns, ClocksThatAgreeReverseNothing) {
  const Scenario scenario = load("causal_reverse", {"clocks.max_offset_ms=0"});
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    EXPECT_EQ(runner.run(scenario, seed).verdict, Verdict::kPass);
  }
}

// The clients' history is all that StrictSerializable has, so the other checks must not end the
// run.
TEST_F(CockroachRuns, CausalReverseExcusesNeitherAStaleReadNorALostUpdate) {
  const ProtocolSpec by_clients = judged_by(Evidence::kClients, protocols.front());
  Scenario stale = load("causal_reverse", {}, "cockroach.ignores-uncertainty");
  EXPECT_NE(first_violation(stale, "ExternalConsistency").message.find("both use"),
            std::string::npos);
  stale.protocol = &by_clients;
  EXPECT_TRUE(first_violation(stale, "StrictSerializable").message.starts_with("on the key"));
  for (const char* mutant :
       {"cockroach.commits-without-refresh", "cockroach.ch21-check-then-commit"}) {
    Scenario wrong = load("causal_reverse", {"workload.kind=list_append"}, mutant);
    wrong.protocol = &by_clients;
    EXPECT_EQ(first_violation(wrong, "StrictSerializable").weakness, "") << mutant;
  }
}

TEST_F(CockroachRuns, AClockBeyondItsBoundExcusesStaleReadsButNotSerializability) {
  const RunResult result = runner.run(load("clock_beyond_bound"), 1);
  EXPECT_EQ(result.verdict, Verdict::kAssumptionBroken);
  EXPECT_EQ(result_of(result, "Linearizable").weakness, "CRDB-A1");
  EXPECT_EQ(result_of(result, "SnapshotReads").status, CheckStatus::kPass);
  const Scenario wrong =
      load("clock_beyond_bound", {"workload.kind=bank", "faults.begin_ms=0", "clients=6"},
           "cockroach.commits-without-refresh");
  EXPECT_EQ(first_violation(wrong, "SnapshotReads").weakness, "");
}

TEST_F(CockroachRuns, ImpossibleOptionsAreRefusedWithTheirCause) {
  const auto names = [&](const std::vector<std::string>& fields, std::string_view cause) {
    const std::string objection = objection_to(fields);
    EXPECT_NE(objection.find(cause), std::string::npos) << objection;
  };
  names({"options.replicas=5"}, "needs as many servers");
  names({"options.max_offset_ms=19"}, "less than the 20 ms");
  names({"options.max_offset_ms=20", "clocks.max_drift_ppm=1"}, "less than the 21 ms");
  names({"options.follower_reads=true", "options.gc_ttl_ms=700"}, "what follower reads need");
  EXPECT_EQ(objection_to({"options.max_offset_ms=20"}), "");
}

}  // namespace
}  // namespace seedbed::cockroach
