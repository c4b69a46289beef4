// hunt --shard and merge, as a user types them.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <filesystem>
#include <random>
#include <set>
#include <string>

#include "sim/explore/campaign/merge.h"
#include "tests/places/places.h"
#include "tests/shell/shell.h"

namespace seedbed {
namespace {

const std::string kBuggy = "seedbed hunt kv/faults --mutant kv.forgetful --workers 1 ";

void expect_same_hunt(const nlohmann::json& merged, const nlohmann::json& whole) {
  for (const char* field : {"runs", "planned", "verdicts", "failures", "groups", "faults", "probes",
                            "events", "missing", "checks", "run_twice", "caught", "estimate"}) {
    EXPECT_EQ(merged.at(field), whole.at(field)) << field;
  }
}

TEST(Shards, TwoHalvesFindExactlyWhatOneHuntFinds) {
  const Shell shell;
  const std::string hunt =
      "seedbed hunt kv/faults kv/calm --mutant kv.forgetful --workers 1 --explorer uniform --seeds "
      "61 ";
  shell.run(hunt + "--shard 1/2 --store a; " + hunt + "--shard 2/2 --store b");
  const Ran whole = shell.run(hunt + "--json --record one");
  const Ran merged = shell.run("seedbed merge a b --json --record two");
  ASSERT_GT(whole.json()["failures"].size(), 10u);
  expect_same_hunt(merged.json(), whole.json());
  EXPECT_EQ(merged.code, whole.code);
  EXPECT_EQ(shell.run("diff -r one two && ls two/*.repro").code, 0);
  shell.run("seedbed merge a b --junit merged.xml");
  EXPECT_NE(shell.read("merged.xml").find("<failure"), std::string::npos);
}

TEST(Shards, MergingAgainChangesNothing) {
  const Shell shell;
  const std::string hunt = kBuggy + "--seeds 40 ";
  shell.run(hunt + "--shard 1/2 --store a; " + hunt + "--shard 2/2 --store b");
  const auto whole = shell.run(hunt + "--store whole --json").json();
  EXPECT_EQ(shell.run("seedbed merge a --into all --json").json()["runs"], 20);
  for (const std::string stores :
       {"b --into all", "a b --into all", "all --into all", "all", "b all a a", "a whole b"}) {
    SCOPED_TRACE(stores);
    expect_same_hunt(shell.run("seedbed merge --json " + stores).json(), whole);
  }
  EXPECT_EQ(shell.run(hunt + "--store all --json").json()["runs_before"], 40);
}

TEST(Shards, ThatAreMissingAreNamed) {
  const Shell shell;
  shell.run("for k in 1 4; do seedbed hunt kv/calm --seeds 20 --shard $k/4 --store s$k; done");
  const Ran text = shell.run("touch s2 s1-wal; seedbed merge s*");
  EXPECT_EQ(text.code, 7);
  EXPECT_NE(text.out.find("shards 2..3 of 4: in none of the stores"), std::string::npos)
      << text.out;
  EXPECT_NE(text.out.find("kv/calm: seeds not run: 6..15"), std::string::npos) << text.out;
  EXPECT_NE(text.err.find("s2 holds no hunt"), std::string::npos) << text.err;
  const auto json = shell.run("seedbed merge s1 s4 --json").json()["merged"];
  EXPECT_EQ(json["missing_shards"].size(), 2u);
  EXPECT_EQ(json["missing_seeds"][0]["last_seed"], 15);
}

TEST(Shards, LeaveCoverageToTheMerge) {
  const Shell shell;
  const std::string hunt = "seedbed hunt kv/calm --seeds 4 --set expect.campaign_probe=kv.never ";
  EXPECT_EQ(shell.run(hunt).code, 7);
  EXPECT_EQ(shell.run(hunt + "--shard 1/2 --store a").code, 0);
  EXPECT_EQ(shell.run(hunt + "--shard 2/2 --store b").code, 0);
  const Ran merged = shell.run("seedbed merge a b");
  EXPECT_EQ(merged.code, 7);
  EXPECT_NE(merged.out.find("none of 4 runs reached the probe kv.never"), std::string::npos);
}

TEST(Shards, WithATimeGoOnWhereTheyWere) {
  const Shell shell;
  // The first finding ends each start, so no test depends on the time.
  const std::string hunt = "seedbed hunt kv/calm --mutant kv.deaf --time 1h --fail-fast --json ";
  shell.run(hunt + "--workers 1 --shard 2/2 --store b");
  const auto again = shell.run(hunt + "--workers 1 --shard 2/2 --store b").json();
  EXPECT_EQ(again["runs_before"], 1);
  EXPECT_GE(again["failures"][0]["seed"], uint64_t{1} << 47) << "the upper half is its own";
  const auto merged = shell.run("seedbed merge b --json").json();
  EXPECT_EQ(merged["failures"], again["failures"]);
  EXPECT_EQ(merged["merged"]["missing_shards"][0]["shard"], 1);
}

TEST(Shards, OfAGuidedHuntBringTheirReproducers) {
  const Shell shell;
  const std::string hunt = kBuggy + "--explorer pct --seeds 40 --record far ";
  shell.run(hunt + "--shard 1/2 --store a; " + hunt + "--shard 2/2 --store b; rm -r far");
  shell.run("seedbed merge a b --into all --record far; rm -r far a b");
  const auto merged = shell.run("seedbed merge all --json --record here").json();
  EXPECT_EQ(merged["runs"], 40);
  const Ran replayed = shell.run(merged["groups"][0]["reproduce"].get<std::string>());
  EXPECT_EQ(replayed.code, 1);
  EXPECT_NE(replayed.out.find("the same run, event by event"), std::string::npos) << replayed.out;
}

TEST(Shards, BadInputIsRefusedWithItsCause) {
  const Shell shell;
  shell.run(kBuggy + "--seeds 2 --store a; " + kBuggy + "--seeds 2 --explorer pct --store b");
  shell.write("text", "to be or not to be\n");
  for (const auto& [line, cause] :
       {std::pair{"hunt kv/calm --shard 0/4", "shards count from 1"},
        {"hunt kv/calm --shard 5/4", "1/4 to 4/4"},
        {"hunt kv/calm --shard 1/0", "from 1 to 100000 shards"},
        {"hunt kv/calm --shard 3", "expected K/N"},
        {"hunt kv/calm --shard 1/4 --seeds 3", "more shards than the 3 seeds"},
        {"hunt kv/calm --shard 1/4 --extremes", "do not go together"},
        {"merge a nowhere", "nowhere: there is no such file"},
        {"merge a text", "text: cannot be used as a store"},
        {"merge a b", "b cannot be merged with a: its last hunt has another --explorer"},
        {"merge a --shrink", "--shrink requires --record"}}) {
    const Ran ran = shell.run(std::string("seedbed ") + line);
    EXPECT_EQ(ran.code, 4) << line;
    EXPECT_TRUE(is_one_error(ran.err, cause)) << line;
  }
}

TEST(Shards, StoresOfTheReleasesAreReadAndLeftAsTheyAre) {
  for (const char* folder : {"files", "files-3b3874d2"}) {
    const Shell shell;
    std::filesystem::copy(repository() + "/tests/released/" + folder + "/hunt.sqlite",
                          shell.path("s"));
    const std::string before = shell.read("s");
    const size_t findings = read_findings(shell.path("s")).size();
    ASSERT_GT(findings, 0u);
    merge_into(shell.path("all"), read_last_hunt(shell.path("s")),
               [](const auto&, const auto&) { return std::string(); });
    EXPECT_EQ(read_findings(shell.path("all")).size(), findings);
    EXPECT_EQ(shell.read("s"), before);
  }
}

struct ShardState {
  SeedSet seeds;
  std::set<uint64_t> findings;
};

ShardState state_of(const std::string& store) {
  ShardState state;
  if (!std::filesystem::exists(store)) return state;
  for (const Kept& kept : read_last_hunt(store).kept) {
    state.seeds = kept.seeds;
    for (const CampaignFinding& finding : kept.findings) state.findings.insert(finding.seed);
  }
  return state;
}

// The delay adapts until about half of the kills come after the shard's first commit, however fast
// the machine is. Every assertion holds wherever the kills fall.
TEST(Shards, TwoHundredKillsLoseNoFinding) {
  const Shell shell;
  std::mt19937_64 random(46);
  std::array<ShardState, 2> shards;
  uint64_t delay_us = 20'000;
  for (size_t round = 0; round < 200; ++round) {
    const size_t number = round % 2 + 1;
    const uint64_t us = delay_us / 2 + random() % delay_us;
    const Ran ran = shell.run(fmt::format(
        "timeout --foreground -s KILL {0}.{1:06} {2}--seeds 100000000 --shard {3}/2 --store s{3}",
        us / 1'000'000, us % 1'000'000, kBuggy, number));
    ASSERT_EQ(ran.code, 137) << ran.err;
    const ShardState now = state_of(shell.path(fmt::format("s{}", number)));
    ShardState& before = shards.at(number - 1);
    ASSERT_TRUE(std::includes(now.findings.begin(), now.findings.end(), before.findings.begin(),
                              before.findings.end()));
    const bool progressed = now.seeds.size() > before.seeds.size();
    delay_us = progressed ? std::max<uint64_t>(delay_us * 4 / 5, 1000) : delay_us * 5 / 4;
    before = now;
  }
  // A seed that counts as run, and whose finding is lost, would never be run again.
  nlohmann::json expected = nlohmann::json::array();
  uint64_t events = 0;
  for (const ShardState& shard : shards) {
    ASSERT_EQ(shard.seeds.ranges().size(), 1u);
    const auto [first, last] = *shard.seeds.ranges().begin();
    const auto whole =
        shell.run(fmt::format("{}--seeds {}..{} --json", kBuggy, first, last)).json();
    expected.insert(expected.end(), whole["failures"].begin(), whole["failures"].end());
    events += whole["events"].get<uint64_t>();
  }
  const auto merged = shell.run("seedbed merge s1 s2 --json").json();
  EXPECT_GT(expected.size(), 20u);
  EXPECT_EQ(merged["failures"], expected);
  EXPECT_EQ(merged["events"], events);
  RecordProperty("findings", static_cast<int>(expected.size()));
}

}  // namespace
}  // namespace seedbed
