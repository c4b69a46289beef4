// Migrations as the testbed runs them.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <string>

#include "protocols/migration/migration.pb.h"
#include "protocols/migration/spec.h"
#include "protocols/primary_backup/spec.h"
#include "protocols/raft/spec.h"
#include "sim/core/join.h"
#include "tests/commands/regressions/repository.h"
#include "tests/storm.h"

namespace seedbed::migration {
namespace {

constexpr std::string_view kShort = R"(
  protocol: "migration"
  options { [type.googleapis.com/seedbed.migration.wire.Options] {
    interval_ms: 700 chunk_rows: 2 snapshot_entries: 8 } }
  servers: 9
  clients: 3
  workload { kind: "append" operations: 90 keys: 8 think_ms { min: 0 max: 50 } }
  faults { end_ms: 2500 }
  limits { settle_ms: 2000 }
)";

// It also accepts the planted bugs of its stores.
ProtocolSpec spec_with_bugs_of_stores() {
  ProtocolSpec all = spec();
  for (const ProtocolSpec& store : {primary_backup::spec(), raft::spec()}) {
    all.mutants.insert(all.mutants.end(), store.mutants.begin(), store.mutants.end());
  }
  return all;
}

uint64_t count_of(const RunResult& result, std::string_view probe) {
  for (const auto& [name, count] : result.probes) {
    if (name == probe) return count;
  }
  return 0;
}

uint64_t times(const RunResult& result, std::string_view probe) {
  return count_of(result, fmt::format("config:mover.{}", probe));
}

// Wraps a factory of processes or clients, so that they get the default value of `option`.
template <class Make>
Make ignoring(const std::string& option, Make make) {
  return [=, options = std::make_shared<wire::Options>()](Env& env, Setup setup) {
    *options = setup.options_as<wire::Options>();
    wire::Options defaults;
    defaults.CopyFrom(*spec().default_options);
    wire::Options::GetReflection()->SwapFields(
        options.get(), &defaults, {wire::Options::descriptor()->FindFieldByName(option)});
    setup.options = options.get();
    return make(env, setup);
  };
}

class MigrationTest : public StormTest {
 protected:
  MigrationTest() : StormTest(spec_with_bugs_of_stores(), kShort) {}

  RunResult passing(std::initializer_list<std::string> fields) {
    RunResult result = runner.run(storm(fields), 1);
    EXPECT_EQ(result.verdict, Verdict::kPass) << join_with(fields, " ") << result.reason;
    return result;
  }
};

// The log has Plan, Begin, six phases, the end of the move, and Settle.
TEST_F(MigrationTest, TheCoordinatorResumesAfterACrashAtEveryRecord) {
  for (const std::string target : {"options.target=RAFT", "options.target=PRIMARY_BACKUP"}) {
    for (int record = 1; record <= 10; ++record) {
      const RunResult result =
          passing({target, fmt::format("options.crash_after_record={}", record)});
      EXPECT_EQ(times(result, "switched"), 1U) << record;
      EXPECT_EQ(times(result, "resumed"), record >= 2 && record <= 8 ? 1U : 0U) << record;
    }
  }
}

TEST_F(MigrationTest, ARollbackIsResumedAfterACrash) {
  const RunResult result =
      passing({"options.roll_back_after=CUTOVER", "options.crash_after_record=7"});
  EXPECT_EQ(times(result, "aborted"), 1U);
  EXPECT_EQ(times(result, "resumed"), 1U);
  EXPECT_EQ(times(result, "switched"), 0U);
}

TEST_F(MigrationTest, RollsBackAfterEveryPhaseAndCanBeStartedAgain) {
  for (const std::string phase : {"CAPTURE", "COPY", "CATCH_UP", "VERIFY", "CUTOVER"}) {
    const std::string abort = "options.roll_back_after=" + phase;
    const RunResult stays = passing({abort});
    EXPECT_EQ(times(stays, "aborted"), 1U) << phase;
    EXPECT_EQ(times(stays, "switched"), 0U) << phase;
    EXPECT_EQ(times(passing({abort, "options.try_again=true"}), "switched"), 1U) << phase;
  }
}

TEST_F(MigrationTest, VerificationFindsADamagedRowInEitherTarget) {
  for (const std::string target : {"options.target=RAFT", "options.target=PRIMARY_BACKUP"}) {
    const RunResult result =
        passing({target, "options.damaged_moves=2", "options.interval_ms=1500"});
    EXPECT_EQ(times(result, "verification_failed"), 2U);
    EXPECT_EQ(times(result, "switched"), 1U);
  }
}

TEST_F(MigrationTest, ACutoverThatIsAlwaysTooSlowIsReportedAsALoop) {
  const RunResult result = runner.run(storm({"options.max_pause_ms=1"}), 1);
  EXPECT_EQ(result.verdict, Verdict::kAssumptionBroken);
  for (const char* words : {"moves in a row were rolled back", "options.max_pause_ms is 1,"})
    EXPECT_NE(result.reason.find(words), std::string::npos) << result.reason;
}

TEST_F(MigrationTest, ATargetThatNeverAnswersIsReportedAsAStall) {
  struct Silent final : Process {
    void start() override {}
  };
  ProtocolSpec without_target = spec();
  without_target.make_process = [make = without_target.make_process](Env& env,
                                                                     const seedbed::Setup& setup) {
    return number(env.self()) > 6 ? std::make_unique<Silent>() : make(env, setup);
  };
  Scenario scenario = storm({"limits.settle_ms=4000"});
  scenario.protocol = &without_target;
  const RunResult result = runner.run(scenario, 1);
  EXPECT_EQ(result.verdict, Verdict::kLiveness);
  EXPECT_EQ(result.reason_check, "Completes");
}

// One client reaches only followers of the target. They answer its reads, but none of its writes.
TEST_F(MigrationTest, AClientThatCannotReachTheLeaderShowsTheWeakness) {
  const std::string path = repository() + "/scenarios/migration/unreachable_leader.textproto";
  const Scenario scenario = parse_scenario(read_whole(path), "unreachable_leader", path, protocols);
  EXPECT_EQ(runner.run(scenario, 7'000'313).verdict, Verdict::kExpectedWeakness);
}

TEST_F(MigrationTest, TheChecksOfEachStoreAreOn) {
  const auto reason = [&](std::string_view mutant, std::string_view name) {
    const RunResult result = runner.run(with(mutant, storm()), 1);
    const auto check = std::find_if(result.checks.begin(), result.checks.end(),
                                    [&](const CheckResult& one) { return one.name == name; });
    return check == result.checks.end() ? "" : check->message;
  };
  EXPECT_TRUE(
      reason("primary_backup.ch01-ignore-backups", "AppliedStays").starts_with("in source, "));
  EXPECT_TRUE(reason("raft.b20-older-snapshot-kept", "SnapshotOK").starts_with("in target, "));
}

TEST_F(MigrationTest, DualWritesSurviveARollbackAndASecondMoveToEitherTarget) {
  for (const std::string target : {"options.target=RAFT", "options.target=PRIMARY_BACKUP"}) {
    const RunResult result = passing({target, "options.dual_writes=true", "options.soak_ms=200",
                                      "workload.operations=240", "options.roll_back_after=CUTOVER",
                                      "options.try_again=true", "options.page_rows=1"});
    EXPECT_GT(count_of(result, "migration.dual_write_confirmed"), 0U);
    EXPECT_EQ(times(result, "aborted"), 1U);
    EXPECT_EQ(times(result, "switched"), 1U);
  }
}

TEST_F(MigrationTest, AShadowReadOfADamagedRowRollsTheMoveBack) {
  for (const std::string target : {"options.target=RAFT", "options.target=PRIMARY_BACKUP"}) {
    const RunResult result =
        passing({target, "options.dual_writes=true", "options.shadow_reads=true",
                 "options.soak_ms=400", "options.damaged_moves=1", "options.chunk_rows=1",
                 "workload.kind=lookup", "workload.operations=240"});
    EXPECT_EQ(times(result, "shadow_mismatch"), 1U);
    EXPECT_EQ(times(result, "switched"), 1U);
  }
}

TEST_F(MigrationTest, TheSourceAndItsAuthorityAreShutDownUnlessTheMigrationIsAborted) {
  const std::string on = "options.shut_down_source=true";
  EXPECT_EQ(count_of(passing({on}), "source:mover.store_stopped"), 6U);
  EXPECT_EQ(
      count_of(passing({on, "options.roll_back_after=CUTOVER"}), "source:mover.store_stopped"), 0U);
}

TEST_F(MigrationTest, AnOptionWithoutEffectIsNoticed) {
  const auto check_that_fails = [&](const std::string& option, std::string_view value) {
    ProtocolSpec faulty = spec();
    faulty.make_process = ignoring(option, faulty.make_process);
    faulty.make_client = ignoring(option, faulty.make_client);
    Scenario scenario =
        storm({"options.soak_ms=300", "limits.settle_ms=4000", "workload.operations=200",
               fmt::format("options.{}={}", option, value)});
    scenario.protocol = &faulty;
    return runner.run(scenario, 1).reason_check;
  };
  EXPECT_EQ(check_that_fails("dual_writes", "true"), "DualWrites");
  EXPECT_EQ(check_that_fails("shadow_reads", "true"), "ShadowReads");
  EXPECT_EQ(check_that_fails("shut_down_source", "true"), "Retired");
  EXPECT_EQ(check_that_fails("chunk_rows", "1"), "FollowsOptions");
  EXPECT_EQ(check_that_fails("throttle_ms", "200"), "FollowsOptions");
  EXPECT_EQ(check_that_fails("soak_ms", "500"), "FollowsOptions");
  EXPECT_EQ(check_that_fails("max_captured", "1"), "FollowsOptions");
  EXPECT_EQ(check_that_fails("roll_back_after", "COPY"), "FollowsOptions");
}

TEST_F(MigrationTest, TooFewServersAreRefused) { EXPECT_THROW(storm({"servers=5"}), ConfigError); }

}  // namespace
}  // namespace seedbed::migration
