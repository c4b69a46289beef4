// The corpus: every planted bug has a small reproducer, which still shows it.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <set>
#include <string_view>

#include "sim/explore/reproducer/regress.h"
#include "sim/explore/reproducer/shrink.h"
#include "sim/fault/catalogue.h"
#include "tests/commands/regressions/repository.h"
#include "tests/places/places.h"

namespace seedbed {
namespace {

namespace fs = std::filesystem;

std::vector<Reproducer> corpus() {
  std::vector<Reproducer> reproducers;
  const fs::path directory = fs::path(repository()) / "scenarios" / "regressions";
  for (const auto& file : fs::recursive_directory_iterator(directory)) {
    if (file.path().extension() != ".repro") continue;
    const std::string path = file.path().string();
    reproducers.push_back(parse_reproducer(read_whole(path), path, protocols()));
  }
  return reproducers;
}

// Who knows neither protocol nor check finds in each report which value was wrong, which it should
// have been, and who decided that, and when.
void explains(const std::string& mutant, const RegressionResult& result) {
  if (mutant.empty() || !result.broken) return;
  const Contrast& contrast = result.broken->contrast;
  const std::string what = mutant + " " + result.broken->name;
  EXPECT_NE(contrast.actual, "") << what;
  EXPECT_NE(contrast.expected, "") << what;
  ASSERT_TRUE(contrast.decided) << what;
  EXPECT_NE(contrast.decided->node, kWorld) << what;
  EXPECT_GT(contrast.decided->time, kStart) << what;
}

TEST(Corpus, StillShowsWhatItWasKeptFor) {
  Runner runner;
  for (const Reproducer& reproducer : corpus()) {
    const RegressionResult result = check_regression(runner, reproducer);
    EXPECT_TRUE(result.ok) << reproducer.scenario.mutant << " " << result.what;
    EXPECT_TRUE(result.stale_lines.empty());
    explains(reproducer.scenario.mutant, result);
  }
}

// A reproducer of this folder. These have no planted bug, and once failed all the same.
Reproducer read_kept(const std::string& name) {
  const std::string path = repository() + "/tests/commands/regressions/" + name;
  return parse_reproducer(read_whole(path), path, protocols());
}

RunResult replay_kept(const std::string& name) {
  Runner runner;
  return replay(runner, read_kept(name));
}

// Nothing if the run has no such check.
std::optional<CheckStatus> status_of(const RunResult& result, std::string_view name) {
  for (const CheckResult& check : result.checks) {
    if (check.name == name) return check.status;
  }
  return std::nullopt;
}

// A replica that keeps its name loses its disk, long after an article was removed from a cart.
TEST(Corpus, ExcusesAFinalStateByADiskThatWasLostAfterTheOperation) {
  const RunResult result = replay_kept("cart_after_wipe.repro");
  EXPECT_EQ(status_of(result, "NothingComesBack"), CheckStatus::kAssumptionBroken);
}

// Clients time out while they wait for locks. Their abandoned transactions must not get those locks
// and make the next attempts time out too.
TEST(Corpus, ClientsMakeProgressAfterTheyAbandonedTransactionsThatWaitedForLocks) {
  const RunResult result = replay_kept("abandoned_locks.repro");
  EXPECT_EQ(result.verdict, Verdict::kPass) << result.reason;
}

// A Raft server installs a snapshot that was taken while a joint configuration removes a server.
TEST(Corpus, ASnapshotOfAJointConfigurationBringsNoServerBack) {
  const RunResult result = replay_kept("joint_snapshot.repro");
  EXPECT_EQ(status_of(result, "ConfigRollback"), CheckStatus::kPass) << result.reason;
}

// A scan of many pages waits for a paused follower until its snapshot is collected.
TEST(Corpus, AScanThatOutlastsTheRetentionSucceedsWhenItIsRetried) {
  const RunResult result = replay_kept("scan_outlasts_retention.repro");
  EXPECT_EQ(result.verdict, Verdict::kPass) << result.reason;
}

TEST(Corpus, AReadOfTheShopThatOneQueryAnswersNeedsNoLogEntry) {
  const RunResult result = replay_kept("order_status_by_query.repro");
  EXPECT_EQ(result.verdict, Verdict::kPass) << result.reason;
}

// The directory's sync fails after a checkpoint is renamed. If the server went on and were killed,
// it would recover from a checkpoint that is only in the cache.
TEST(Corpus, ARaftServerStopsWhenTheSyncOfItsCheckpointFails) {
  const RunResult result = replay_kept("failed_checkpoint_sync.repro");
  EXPECT_EQ(status_of(result, "LogRecovered"), CheckStatus::kPass) << result.reason;
}

// A replica resumes with a backlog of gossip, and one of those messages triggers its crash.
TEST(Corpus, AReplicaOwesNoAnswerToGossipThatWaitedBehindItsCrash) {
  const RunResult result = replay_kept("crash_within_backlog.repro");
  EXPECT_EQ(status_of(result, "ToldAllNews"), CheckStatus::kPass) << result.reason;
}

// A new primary sends a snapshot that ends before the acknowledged entries of its backup.
TEST(Corpus, ABackupKeepsItsEntriesBeyondASnapshot) {
  const RunResult result = replay_kept("snapshot_before_acknowledged.repro");
  EXPECT_EQ(status_of(result, "Durability"), CheckStatus::kPass) << result.reason;
}

// The shorter run ends too soon after the sync to be judged. In the longer one, all must recover.
TEST(Corpus, TheTimeToRecoverCountsFromTheEndOfASlowSync) {
  Reproducer reproducer = read_kept("sync_outlasts_healing.repro");
  Runner runner;
  for (const int settle_ms : {2000, 5000}) {
    reproducer.scenario.data.mutable_limits()->set_settle_ms(settle_ms);
    const RunResult result = replay(runner, reproducer);
    EXPECT_EQ(status_of(result, "Recovers"), CheckStatus::kPass) << result.reason;
  }
}

TEST(Corpus, ALoginThatIsRefusedForTooManySessionsIsAnAnswer) {
  const RunResult result = replay_kept("too_many_sessions.repro");
  EXPECT_EQ(status_of(result, "Responsive"), CheckStatus::kPass) << result.reason;
}

// The read allows bounded staleness, and no write arrives while it waits.
TEST(Corpus, AHeartbeatWakesAReadThatWaitsAtABackup) {
  const RunResult result = replay_kept("read_waits_for_heartbeat.repro");
  EXPECT_EQ(status_of(result, "Responsive"), CheckStatus::kPass) << result.reason;
}

// Each abandoned transaction would otherwise hold its intents until the next one is abandoned.
TEST(Corpus, AClientOfCockroachRollsBackWhenItRunsOutOfTime) {
  const RunResult result = replay_kept("abandoned_intents.repro");
  EXPECT_EQ(status_of(result, "Responsive"), CheckStatus::kPass) << result.reason;
}

// An unclean election loses an acknowledged record in the middle of a send_all.
TEST(Corpus, AProducerDoesNotWaitForAGapThatCannotClose) {
  const RunResult result = replay_kept("gap_after_unclean_election.repro");
  EXPECT_EQ(status_of(result, "Responsive"), CheckStatus::kPass) << result.reason;
}

TEST(Corpus, CalvinAnswersARetryBeforeItsEpochIsComplete) {
  const RunResult result = replay_kept("retry_within_epoch.repro");
  EXPECT_EQ(status_of(result, "Responsive"), CheckStatus::kPass) << result.reason;
}

// The values are large, and the disk is slow.
TEST(Corpus, RetriesDoNotKeepTheDiskOfTheOutboxBusy) {
  const RunResult result = replay_kept("retries_fill_the_log.repro");
  EXPECT_EQ(result.verdict, Verdict::kPass) << result.reason;
}

// The server after the leader is cut off, so a client that moves on loses a whole timeout.
TEST(Corpus, AClientOfRaftStaysWithABusyLeader) {
  const RunResult result = replay_kept("busy_leader.repro");
  EXPECT_EQ(result.verdict, Verdict::kPass) << result.reason;
}

TEST(Corpus, OneLostBatchDoesNotMakeTheServersOfCalvinExitInTurn) {
  const RunResult result = replay_kept("exits_in_turn.repro");
  EXPECT_EQ(result.verdict, Verdict::kPass) << result.reason;
}

TEST(Corpus, HasEveryPlantedBug) {
  std::set<std::string> kept;
  for (const Reproducer& reproducer : corpus()) {
    const std::string& mutant = reproducer.scenario.mutant;
    kept.insert(mutant.substr(mutant.find(':') + 1));  // without the name of its component
  }
  for (const ProtocolSpec& protocol : protocols()) {
    for (const MutantSpec& mutant : protocol.mutants) {
      EXPECT_TRUE(kept.contains(mutant.name)) << mutant.name;
    }
  }
}

size_t median(std::vector<size_t> sizes) {
  std::sort(sizes.begin(), sizes.end());
  return sizes.at(sizes.size() / 2);
}

TEST(Corpus, IsSmall) {
  std::vector<size_t> faults, operations;
  for (const Reproducer& reproducer : corpus()) {
    faults.push_back(size_of(reproducer).faults);
    operations.push_back(size_of(reproducer).operations);
  }
  EXPECT_LE(median(faults), 5u);
  EXPECT_LE(median(operations), 10u);
}

// Where servers were left out, so were the links that ended there, and no others.
TEST(Corpus, LosesLinksInPairs) {
  size_t links = 0;
  for (const Reproducer& reproducer : corpus()) {
    const auto& absent = reproducer.script.absent();
    const std::set<std::string> missing(absent.begin(), absent.end());
    for (const run::PlannedFault& fault : reproducer.script.fault()) {
      if (find_fault(fault.fault())->aim != Aim::kLost) continue;
      ASSERT_EQ(fault.target_size(), fault.other_size()) << reproducer.about;
      for (int i = 0; i < fault.target_size(); ++i) {
        EXPECT_NE(fault.target(i), fault.other(i)) << reproducer.about;
        EXPECT_FALSE(missing.contains(fault.target(i)) || missing.contains(fault.other(i)));
        ++links;
      }
    }
  }
  EXPECT_GT(links, 5u);
}

TEST(Corpus, IsNotedWhenItGoesStale) {
  Reproducer reproducer = corpus().front();
  reproducer.script.add_choice()->set_site("network.loss");
  Runner runner;
  const RegressionResult result = check_regression(runner, reproducer);
  EXPECT_FALSE(result.ok);
  EXPECT_TRUE(result.stale);
  ASSERT_EQ(result.stale_lines.size(), 1u);
}

TEST(Corpus, IsNotedWhenAFixedBugIsBack) {
  // As if the planted bug had been fixed, and then were there again.
  Runner runner;
  const Scenario planted = load("crdt/counter", "crdt_counter.b01-merge-by-sum");
  Reproducer reproducer = record(runner, planted, 1, "test");
  EXPECT_TRUE(check_regression(runner, reproducer).ok);
  reproducer.check = "NoIncrementLost";  // which that one does not break
  EXPECT_FALSE(check_regression(runner, reproducer).ok);
  reproducer.scenario.mutant.clear();
  EXPECT_TRUE(check_regression(runner, reproducer).ok) << "it stays fixed";
}

}  // namespace
}  // namespace seedbed
