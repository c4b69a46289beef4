// Reproducers from the command line: recorded, replayed, shrunk, kept.
#include <gtest/gtest.h>

#include "tests/places/places.h"
#include "tests/shell/shell.h"

namespace seedbed {
namespace {

const std::string kProgram = program("seedbed");
const std::string kPlanted = "raft/crashes --mutant raft.b01-commit-old-term";

TEST(Record, WritesARunThatReplaysToTheSameHash) {
  const Shell shell;
  const auto live = shell.run(kProgram + " run " + kPlanted + " --seed 14 --record a.repro --json");
  EXPECT_EQ(live.code, 1);
  const Ran again = shell.run(kProgram + " replay a.repro --json");
  EXPECT_EQ(again.code, 1);
  EXPECT_EQ(again.json()["trace_hash"], live.json()["trace_hash"]);
  EXPECT_EQ(again.json()["verdict"], "violation");
  EXPECT_TRUE(again.json()["stale"].empty());
  const Ran told = shell.run(kProgram + " replay a.repro");
  EXPECT_NE(told.out.find("In the whole run: message_loss"), std::string::npos) << told.out;
  EXPECT_NE(told.out.find("the same run, event by event"), std::string::npos) << told.out;
}

TEST(Record, IsNeverAPassWhenALineMatchesNothing) {
  const Shell shell;
  shell.run(kProgram + " run raft/calm --seed 3 --record a.repro");
  EXPECT_EQ(shell.run(kProgram + " replay a.repro").code, 0);
  shell.run(
      "sed -i 's/^script {/script {\\n  choice { site: \"network.loss\" scope: \"gone\" }/' "
      "a.repro");
  const Ran stale = shell.run(kProgram + " replay a.repro");
  EXPECT_EQ(stale.code, 5);
  EXPECT_NE(stale.out.find("matches nothing here: network.loss"), std::string::npos) << stale.out;
}

TEST(Shrink, LeavesLittleAndKeepsWhatItBreaks) {
  const Shell shell;
  shell.run(kProgram + " run " + kPlanted + " --seed 14 --json --record a.repro");
  const Ran shrunk = shell.run(kProgram + " shrink a.repro --out corpus.repro --time 1h --json");
  ASSERT_EQ(shrunk.code, 0) << shrunk.err;
  const auto json = shrunk.json();
  EXPECT_TRUE(json["complete"].get<bool>());
  EXPECT_LE(json["to"]["faults"].get<int>(), 5);
  EXPECT_EQ(json["check"], "CommitTermRule");
  EXPECT_EQ(shell.run(kProgram + " replay corpus.repro").code, 1);
  EXPECT_EQ(shell.run(kProgram + " regress .").code, 0)
      << "both break it, and pass without the bug";
}

TEST(Shrink, IsInterruptedWithTheBestSoFarOnDisk) {
  const Shell shell;
  shell.run(kProgram + " run " + kPlanted + " --seed 14 --json --record a.repro");
  const Ran ended =
      shell.run("signal_when INT 'test -e b.repro' " + kProgram + " shrink a.repro --out b.repro");
  EXPECT_TRUE(ended.code == 130 || ended.code == 0) << ended.code;
  EXPECT_EQ(shell.run(kProgram + " replay b.repro").code, 1);
}

TEST(Regress, FailsWithoutACorpusAndWhenABugIsNotShownAnyMore) {
  const Shell shell;
  EXPECT_EQ(shell.run("mkdir empty; " + kProgram + " regress empty").code, 5);
  shell.run(kProgram + " run " + kPlanted + " --seed 14 --json --record a.repro");
  shell.run("sed -i 's/^check: .*/check: \"VoteOnce\"/' a.repro");
  const Ran ran = shell.run(kProgram + " regress .");
  EXPECT_EQ(ran.code, 1);
  EXPECT_NE(ran.out.find("no longer breaks VoteOnce"), std::string::npos) << ran.out;
}

TEST(Regress, ReplaysOnlyTheProjectsOwnReproducers) {
  const Shell shell;
  EXPECT_EQ(shell.run(kProgram + " regress").code, 5);
  EXPECT_EQ(shell.run("mkdir -p scenarios/regressions; " + kProgram + " regress").code, 5);
  shell.run(kProgram + " run raft/calm --seed 3 --record scenarios/regressions/a.repro");
  const Ran own = shell.run(kProgram + " regress");
  EXPECT_TRUE(own.out.starts_with("Replaying 1 reproducer in scenarios/regressions\n")) << own.out;
  EXPECT_EQ(shell.run(kProgram + " replay raft.b01-commit-old-term").code, 1) << "still by name";
}

TEST(Regress, DoesNotTakeARunThatWasCutOffForAFix) {
  const Shell shell;
  shell.run("seedbed run kv/calm --seed 3 --set limits.events=300 --record a.repro");
  EXPECT_EQ(shell.run("seedbed regress .").code, 1);
}

TEST(ShrunkRun, CanBeTracedShownCheckedAndReplayed) {
  const Shell shell;
  const auto seedbed = [&](const std::string& words) { return shell.run(kProgram + " " + words); };
  const std::string kept = "raft.b01-commit-old-term";
  const auto replayed = seedbed("replay " + kept + " --trace a.trace --json").json();
  ASSERT_EQ(replayed["verdict"], "violation");
  for (const std::string verb : {"check", "replay"}) {
    const Ran ran = seedbed(verb + " a.trace --json");
    EXPECT_EQ(ran.code, 1) << ran.err;
    EXPECT_EQ(ran.json()["checks"], replayed["checks"]) << verb;
    EXPECT_EQ(ran.json()["trace_hash"], replayed["trace_hash"]) << verb;
  }
  const Ran shown = seedbed("show " + kept);
  EXPECT_NE(shown.out.find("n1 starts"), std::string::npos) << shown.err;
  EXPECT_EQ(shown.out, seedbed("show a.trace").out);
  EXPECT_NE(seedbed("state " + kept + " --node n1").out.find("leads since"), std::string::npos);
  EXPECT_EQ(seedbed("diff a.trace " + kept).code, 0);
}

TEST(SmallRun, DoesNotRepeatTheExplanationOrShowTheIdOfAFault) {
  const Shell shell;
  shell.run(kProgram + " run " + kPlanted + " --seed 14 > report");
  const auto lines_with = [&](const std::string& pattern) {
    return shell.run("grep -cE '" + pattern + "' report").out;
  };
  for (const std::string once : {"Promised:", "Was:", "Should be:"}) {
    EXPECT_EQ(lines_with(once), "1\n") << once << "\n" << shell.read("report");
  }
  EXPECT_EQ(lines_with("^ +[0-9]+  |81008"), "0\n");
}

TEST(SmallRun, IsShownOnlyIfItIsSmall) {
  const Shell shell;
  const auto has_small_run = [&](const std::string& mutant) {
    const Ran ran = shell.run("seedbed run kv/calm --seed 1 --mutant " + mutant);
    EXPECT_EQ(ran.code, 1);
    EXPECT_EQ(ran.out.find("Promised:"), ran.out.rfind("Promised:"));
    return ran.out.find("This is a smaller run") != std::string::npos;
  };
  EXPECT_TRUE(has_small_run("kv.forgetful"));
  EXPECT_FALSE(has_small_run("kv.late-assertion")) << "it takes 50 operations";
}

TEST(HuntRecord, KeepsOneOfEachKindOfFinding) {
  const Shell shell;
  const Ran ran = shell.run(kProgram + " hunt " + kPlanted +
                            " --seeds 20 --store none --record found --shrink");
  EXPECT_EQ(ran.code, 1);
  EXPECT_NE(ran.err.find("recorded found/raft-crashes-CommitTermRule-"), std::string::npos)
      << ran.err;
  EXPECT_EQ(ran.out.find("--record"), std::string::npos) << "recording and shrinking are done";
  EXPECT_EQ(shell.run(kProgram + " regress found").code, 0);
}

TEST(BadReproducers, AreOneLineAndExitFour) {
  const Shell shell;
  for (const std::string& make :
       {std::string("echo 'script { falt {} }' > a.repro"), std::string(": > a.repro"),
        std::string("head -c 300 /dev/urandom > a.repro")}) {
    const Ran ran = shell.run(make + "; " + kProgram + " shrink a.repro --out b.repro");
    EXPECT_EQ(ran.code, 4) << make << ran.err;
    EXPECT_EQ(std::count(ran.err.begin(), ran.err.end(), '\n'), 1) << ran.err;
  }
}

}  // namespace
}  // namespace seedbed
