// hunt --explorer and --clients-only, as a user types them.
#include <gtest/gtest.h>

#include <cstdint>
#include <filesystem>
#include <string>
#include <utility>

#include "tests/budget/processor_time.h"
#include "tests/places/places.h"
#include "tests/shell/shell.h"

namespace seedbed {
namespace {

const std::string kGuided = "seedbed hunt kv/faults --workers 1 --json --explorer ";

// Null if an explorer chose none of them.
nlohmann::json first_guided(const nlohmann::json& failures) {
  for (const auto& failure : failures) {
    if (failure["guided"]) return failure;
  }
  return nullptr;
}

TEST(Guided, TrialsThatShowNothingAreNeitherPassesNorInconclusive) {
  const Shell shell;
  for (const char* explorer : {"dense", "pct", "crash-points", "mutate", "auto"}) {
    const Ran ran = shell.run(kGuided + explorer + " --seeds 40");
    const auto json = ran.json();
    EXPECT_EQ(ran.code, 0) << ran.out;
    uint64_t uniform = 0, all = 0;
    for (const auto& strategy : json["strategies"]) {
      all += strategy["runs"].get<uint64_t>();
      if (strategy["name"] == "uniform") uniform = strategy["runs"];
      EXPECT_GT(strategy["core_ns"], 0);
    }
    EXPECT_EQ(all, 40u) << explorer;
    EXPECT_EQ(json["verdicts"]["pass"], uniform) << explorer;
    EXPECT_EQ(json["verdicts"].value("explored", 0u), all - uniform) << explorer;
    EXPECT_GT(json["probes"]["kv.overwrite"], 0);
  }
  EXPECT_FALSE(std::filesystem::exists(shell.path(".seedbed")));
  EXPECT_FALSE(shell.run(kGuided + "uniform --seeds 2").json()["verdicts"].contains("explored"));
}

TEST(Guided, AFindingIsAReproducerThatReplaysAndShrinks) {
  const Shell shell;
  const std::string hunt = kGuided + "pct --seeds 30 --mutant kv.forgetful";
  const Ran ran = shell.run(hunt);
  EXPECT_EQ(ran.code, 1);
  const auto json = ran.json();
  ASSERT_FALSE(first_guided(json["failures"]).is_null());
  const std::string command = json["groups"][0]["reproduce"];
  EXPECT_NE(command.find(" replay " + shell.path(".seedbed/findings/")), std::string::npos);
  for (const auto& failure : json["failures"]) EXPECT_EQ(failure["reproduce"], command);
  const auto replayed = shell.run(command + " --json").json();
  EXPECT_EQ(replayed["trace_hash"], replayed["recorded"]["trace_hash"]);
  EXPECT_EQ(replayed["recorded"]["check"], "Linearizable");
  EXPECT_EQ(replayed["recorded"]["revision"], json["revision"]);
  EXPECT_NE(shell.run(hunt + " --shrink").err.find(", shrunk to "), std::string::npos);
  EXPECT_EQ(shell.run(command).code, 1);
}

TEST(Guided, TheReproducerOfAScenarioFileIsNoHiddenFile) {
  const Shell shell;
  shell.write("s.textproto", "protocol: \"kv\" workload { kind: \"register\" }");
  const std::string hunt = "seedbed hunt ./s.textproto --explorer auto --seeds 20 --record found";
  ASSERT_EQ(shell.run(hunt + " --mutant kv.assertion").code, 1);
  EXPECT_EQ(shell.run("seedbed replay found/s.textproto-*.repro").code, 1);
}

TEST(Guided, ATrialThatCrashesOrHangsLeavesAReproducer) {
  const Shell shell;
  const auto crashed = shell.run(kGuided + "pct --seeds 8 --mutant kv.segfault").json();
  const auto crash = first_guided(crashed["failures"]);
  ASSERT_FALSE(crash.is_null());
  EXPECT_EQ(crash["verdict"], "crash");
  EXPECT_EQ(shell.run(crash["reproduce"].get<std::string>() + " --json").json()["verdict"],
            "crash");
  const auto hung =
      shell.run(kGuided + "pct --seeds 4 --mutant kv.spin --run-timeout 100ms").json();
  const auto hang = first_guided(hung["failures"]);
  ASSERT_FALSE(hang.is_null());
  EXPECT_NE(shell.read(hang["reproducer"]).find("verdict: \"hang\""), std::string::npos);
}

TEST(Guided, TheStoreKeepsEachKindOfHuntApartAndRepeatsNoSeed) {
  const Shell shell;
  const std::string rest = " --seeds 12 --mutant kv.forgetful --store s";
  for (const char* kind : {"uniform", "uniform --clients-only", "pct", "pct --clients-only"}) {
    const auto first = shell.run(kGuided + kind + rest).json();
    EXPECT_EQ(first["runs_before"], 0) << kind;
    shell.run("rm -rf .seedbed");
    const auto again = shell.run(kGuided + kind + rest).json();
    EXPECT_EQ(again["runs_before"], 12) << kind;
    EXPECT_EQ(again["failures"], first["failures"]) << kind;
    EXPECT_EQ(again["strategies"], first["strategies"]) << kind;
    EXPECT_EQ(shell.run(again["groups"][0]["reproduce"].get<std::string>()).code, 1) << kind;
  }
}

TEST(Guided, FailFastEndsWithTheFirstFinding) {
  const Shell shell;
  const auto json = shell.run(kGuided + "auto --mutant kv.forgetful --time 1h --fail-fast").json();
  EXPECT_EQ(json["failures"].size(), 1u);
}

TEST(Guided, DetectionsAreMeasuredInProcessorTime) {
  const Shell shell;
  for (const char* explorer : {"uniform", "auto"}) {
    const std::string line = kGuided + explorer + " --detections 2 --mutant ";
    const auto caught = shell.run(line + "kv.forgetful --time 10m").json();
    EXPECT_EQ(caught["caught"], 2);
    EXPECT_GT(caught["core_seconds"][1], 0);
    // An assertion is no detection, so only the time ends these ranges.
    const auto missed = shell.run(line + "kv.assertion --clients-only --time 50ms").json();
    EXPECT_EQ(missed["caught"], 0);
    EXPECT_TRUE(missed["core_seconds"][0].is_null());
    EXPECT_GE(missed["core_seconds_in_all"], 0.1);
  }
}

TEST(Guided, OptionsWithoutMeaningAreRefused) {
  const Shell shell;
  shell.write("file", "");
  for (const auto& [options, cause] :
       {std::pair{"best", "expected uniform, dense, pct"},
        {"auto --extremes", "--explorer auto and --extremes do not go together"},
        {"auto --sabotage", "--explorer auto and --sabotage do not go together"},
        {"auto --crash-points", "--explorer auto and --crash-points do not go together"},
        {"auto --record file/found", "file/found"},
        {"uniform --shrink", "--shrink requires --record"}}) {
    const Ran ran = shell.run(kGuided + options);
    EXPECT_EQ(ran.code, 4) << options;
    EXPECT_TRUE(is_one_error(ran.err, cause)) << options;
  }
}

TEST(Estimate, BoundsTheFailureRateOnlyIfNothingFailed) {
  const Shell shell;
  const Ran text = shell.run("seedbed hunt kv/faults --seeds 90 --store s --details");
  EXPECT_NE(text.out.find("fewer than 1 uniform seed in 30 fails"), std::string::npos) << text.out;
  const auto estimate = shell.run(kGuided + "uniform --seeds 90").json()["estimate"];
  EXPECT_GT(estimate["features"], 5);
  EXPECT_EQ(estimate["new_per_run"], estimate["seen_once"].get<double>() / 90);
  EXPECT_EQ(shell.run(kGuided + "uniform --seeds 90 --store s").json()["estimate"], estimate);
  const auto failing = shell.run(kGuided + "uniform --seeds 40 --mutant kv.forgetful").json();
  EXPECT_TRUE(failing["estimate"].at("failure_rate_below").is_null());
}

// The command of results/mutants.md. A change to the explorers may need other seeds in both places.
TEST(ClientsOnly, AGuidedHuntShowsFigure8ToAClientBesideTheAssertions) {
  RecordProperty(kCountsFor, "raft");
  const Shell shell;
  const auto hunt = shell
                        .run(program("seedbed_with_raft") +
                             " hunt raft/flapping --set options.snapshot_entries=1 "
                             "--set workload.keys=2 --mutant raft.b01-commit-old-term "
                             "--clients-only --explorer mutate --seeds 140001..140400 --workers 1 "
                             "--json")
                        .json();
  ASSERT_EQ(hunt["groups"].size(), 2u);
  EXPECT_EQ(hunt["groups"][0]["check"], "assertion");
  EXPECT_EQ(hunt["groups"][1]["check"], "Linearizable");
  const Ran replayed = shell.run(hunt["groups"][1]["reproduce"].get<std::string>() + " --json");
  EXPECT_EQ(replayed.json()["check"], "Linearizable");
}

TEST(ClientsOnly, EveryCommandShowsTheCheckThatTheHuntReported) {
  RecordProperty(kCountsFor, "raft");
  const Shell shell;
  const std::string raft = program("seedbed_with_raft");
  const std::string what = " raft/snapshots --mutant raft.rsm-b05-sessions-left-out --json ";
  const auto hunt = shell
                        .run(raft + " hunt" + what +
                             "--clients-only --seeds 40 --workers 1 "
                             "--fail-fast --store none --record found")
                        .json();
  ASSERT_EQ(hunt["failures"].size(), 1u);
  const auto& finding = hunt["failures"][0];
  const auto all_checks =
      shell.run(raft + " run" + what + "--seed " + finding["seed"].dump()).json();
  ASSERT_NE(all_checks["check"], finding["check"]) << "otherwise this test shows nothing";
  for (const std::string& command :
       {finding["reproduce"].get<std::string>() + " --trace t", raft + " replay found/*.repro",
        raft + " replay t",
        raft + " shrink found/*.repro --time 200ms --out small >log; " + raft + " replay small"}) {
    EXPECT_EQ(shell.run(command + " --json").json()["check"], finding["check"]) << command;
  }
}

}  // namespace
}  // namespace seedbed
