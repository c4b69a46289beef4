// Text, JSON, JUnit and the exit status agree about every check of a run, in every command.
// `run --json` is the reference. The protocol is that of program/dice.cc.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/core/hash.h"
#include "sim/core/random.h"
#include "tests/full_suite.h"
#include "tests/places/places.h"
#include "tests/shell/shell.h"

namespace seedbed {
namespace {

using Statuses = std::map<std::string, std::string>;  // by check

const std::vector<std::string> kDice{"DieA", "DieB", "DieC", "DieD", "DieE", "DieF", "DieG"};

bool mentions_text(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

bool is_broken(const std::string& status) { return status == "violation" || status == "liveness"; }
bool is_excused(const std::string& status) {
  return status == "expected-weakness" || status == "assumption-broken";
}

Statuses statuses_in(const nlohmann::json& run) {
  Statuses statuses;
  for (const auto& check : run["checks"]) statuses[check["name"]] = check["status"];
  return statuses;
}

// "pass", "failure", "error" or "skipped".
std::string junit_result(const std::string& xml, const std::string& name) {
  const std::string attribute = fmt::format(" name=\"{}\"", name);
  const size_t at = xml.find(attribute);
  if (at == std::string::npos) return "absent";
  if (xml[at + attribute.size()] == '/') return "pass";
  const size_t tag = xml.find('<', at) + 1;
  return xml.substr(tag, xml.find(' ', tag) - tag);
}

// The text of an item of a report, up to the next one.
std::string item_of(const std::string& text, const std::string& label) {
  const size_t begin = text.find(fmt::format("\n  {:<12}", label));
  if (begin == std::string::npos) return "";
  size_t end = text.find('\n', begin + 1);
  while (text.compare(end, 4, "\n   ") == 0) end = text.find('\n', end + 1);
  return text.substr(begin, end - begin);
}

class Agreement : public ::testing::Test {
 protected:
  Agreement() {
    shell_.run("mkdir kept");
    shell_.write("dice.textproto", R"(
        protocol: "dice" clients: 1
        workload { kind: "register" operations: 6 }
        faults { begin_ms: 0 end_ms: 100 }
        limits { progress_ms: 500 settle_ms: 10 }
        draw { field: "servers" value: ["1", "2", "4", "6"] }
        draw { variant { weight: 3 } variant { set: "expect.verdict=violation" }
               variant { set: "expect.accept=expected-weakness" } })");
  }

  Ran dice(const std::string& words) const {
    return shell_.run(program("dice_program") + " " + words);
  }
  Ran run(uint64_t seed, const std::string& options) const {
    return dice(fmt::format("run dice.textproto --seed {} {}", seed, options));
  }

  static void expect_json_agrees(const Ran& ran, const Ran& reference) {
    const auto json = ran.json();
    const auto expected = reference.json();
    EXPECT_EQ(ran.code, reference.code);
    EXPECT_EQ(statuses_in(json), statuses_in(expected));
    for (const char* field : {"verdict", "check", "drawn"}) EXPECT_EQ(json[field], expected[field]);
  }

  static void expect_text_agrees(const Ran& ran, const Ran& reference) {
    static const std::map<std::string, std::string> kHeadlines{
        {"pass", "PASS"},
        {"violation", "VIOLATION"},
        {"liveness", "NO PROGRESS"},
        {"inconclusive", "INCONCLUSIVE"},
        {"expected-weakness", "EXPECTED WEAKNESS"},
        {"assumption-broken", "ASSUMPTION BROKEN"}};
    const auto expected = reference.json();
    SCOPED_TRACE(ran.out + ran.err);
    EXPECT_EQ(ran.code, reference.code);
    EXPECT_TRUE(ran.out.starts_with(kHeadlines.at(expected["verdict"])));
    for (const auto& drawn : expected["drawn"]) {
      EXPECT_TRUE(mentions_text(item_of(ran.out, "drawn"), drawn)) << drawn;
    }
    for (const auto& [name, status] : statuses_in(expected)) {
      if (name == expected["check"]) {
        EXPECT_TRUE(mentions_text(ran.out, "\n  " + name + ": ")) << name;
      } else if (status == "pass") {
        EXPECT_FALSE(mentions_text(ran.out, name + ": ")) << name;
      } else if (is_broken(status)) {
        EXPECT_TRUE(mentions_text(ran.out, name)) << name;
      } else if (status != "inconclusive" || expected["verdict"] == "inconclusive") {
        EXPECT_TRUE(mentions_text(ran.out, fmt::format("{} ({})", name, status))) << name;
      }
    }
    EXPECT_EQ(expected["verdict"] == "liveness", mentions_text(ran.out, "the servers wait for"));
  }

  // What JUnit must say of the check after these runs.
  static std::string due_result(const std::string& check, const std::vector<Ran>& runs) {
    std::set<std::string> seen;
    for (const Ran& one : runs) {
      const auto json = one.json();
      const std::string status = statuses_in(json)[check];
      const bool blamed = is_broken(status) || json["check"] == check;
      if (one.code == 1 && blamed) return "failure";
      seen.insert(is_broken(status) || is_excused(status) ? "broke" : status);
    }
    return seen.contains("pass") && !seen.contains("broke") ? "pass" : "skipped";
  }

  static void expect_tallies_agree(const Ran& text, const nlohmann::json& json,
                                   const std::vector<Ran>& runs) {
    std::map<std::string, std::map<std::string, int>> counts;
    for (const Ran& one : runs) {
      for (const auto& [name, status] : statuses_in(one.json())) ++counts[name][status];
    }
    EXPECT_EQ(json["checks"].size(), counts.size());
    for (const auto& row : json["checks"]) {
      const std::string name = row["name"];
      std::map<std::string, int>& count = counts[name];
      for (const char* status : {"pass", "violation", "liveness", "expected-weakness",
                                 "assumption-broken", "inconclusive"}) {
        EXPECT_EQ(row[status], count[status]) << name << " " << status;
      }
      const int broken = count["violation"] + count["liveness"];
      const int excused = count["expected-weakness"] + count["assumption-broken"];
      for (const auto& [label, due] : {std::pair{"broken", broken}, {"excused", excused}}) {
        const std::string item = item_of(text.out, label);
        EXPECT_EQ(mentions_text(item, name), due > 0) << text.out;
        EXPECT_EQ(mentions_text(item, fmt::format("{} ({})", name, due)), due > 0) << text.out;
      }
    }
  }

  const Shell shell_;
};

TEST_F(Agreement, RunReplayCheckAndRegressSayTheSameOfEachCheck) {
  std::set<std::string> verdicts;
  for (uint64_t seed = 1; seed <= 40; ++seed) {
    SCOPED_TRACE(seed);
    shell_.run("rm -f kept/*");  // the reproducer of another failure would stay
    const Ran reference = run(seed, "--json --trace a.trace --record kept/a.repro");
    const std::string verdict = reference.json()["verdict"];
    if (!verdicts.insert(verdict).second && !is_full_suite()) continue;
    expect_text_agrees(run(seed, "--details"), reference);
    for (const std::string command : {"replay kept/a.repro --trace b.trace", "replay a.trace",
                                      "check a.trace", "replay b.trace", "check b.trace"}) {
      SCOPED_TRACE(command);
      expect_json_agrees(dice(command + " --json"), reference);
      expect_text_agrees(dice(command + " --details"), reference);
    }
    const Ran text = dice("regress kept");
    const Ran json = dice("regress kept --json");
    const auto row = json.json()["files"][0];
    EXPECT_EQ(row["verdict"], verdict);
    EXPECT_EQ(statuses_in(row), statuses_in(reference.json()));
    EXPECT_EQ(text.code, json.code);
    EXPECT_EQ(text.code, verdict == "pass" || verdict == "expected-weakness" ? 0 : 1);
    EXPECT_EQ(row["outcome"], text.code == 0 ? "ok" : "failed");
    for (const auto& [name, status] : statuses_in(row)) {
      EXPECT_EQ(mentions_text(text.out, fmt::format("{}: {}", name, status)),
                is_broken(status) || is_excused(status))
          << text.out;
    }
  }
  EXPECT_EQ(verdicts.size(), 6u);
}

// All hunts share a store, so most of them find some of their seeds there, beside other seeds.
TEST_F(Agreement, AHuntSaysOfEachCheckWhatItsRunsSay) {
  constexpr uint64_t kSeeds = 50;
  std::vector<Ran> all;
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) all.push_back(run(seed, "--json"));
  std::set<std::string> results;
  for (uint64_t round = 0; round < 40; ++round) {
    const uint64_t first = 1 + below(scramble(round), kSeeds);
    const uint64_t last = std::min(kSeeds, first + (round % 2) * below(scramble(~round), 6));
    const std::vector<Ran> runs(&all[first - 1], &all[last - 1] + 1);
    const std::string line = fmt::format(
        "hunt dice.textproto --seeds {}..{} --twice 0 --workers 1 --store s ", first, last);
    SCOPED_TRACE(line);
    const Ran text = dice(line + "--junit fresh.xml --details");
    const Ran json = dice(line + "--junit stored.xml --json");
    const auto some_exit_with = [&](int code) {
      return std::any_of(runs.begin(), runs.end(), [&](const Ran& r) { return r.code == code; });
    };
    EXPECT_EQ(text.code, some_exit_with(1) ? 1 : some_exit_with(2) ? 2 : 0) << text.out;
    EXPECT_EQ(json.code, text.code);
    expect_tallies_agree(text, json.json(), runs);
    const auto failures = json.json()["failures"];
    for (const auto& failure : failures) {
      EXPECT_EQ(failure["drawn"], all[failure["seed"].get<size_t>() - 1].json()["drawn"]);
    }
    for (const std::string& xml : {shell_.read("fresh.xml"), shell_.read("stored.xml")}) {
      EXPECT_EQ(mentions_text(xml, "<failure"), text.code == 1) << xml;
      EXPECT_EQ(junit_result(xml, "deterministic"), "skipped");
      EXPECT_EQ(junit_result(xml, "conclusive"), some_exit_with(2) ? "skipped" : "pass");
      for (const std::string& check : kDice) {
        EXPECT_EQ(junit_result(xml, check), due_result(check, runs)) << check << "\n" << xml;
        results.insert(junit_result(xml, check));
      }
    }
  }
  EXPECT_EQ(results, std::set<std::string>({"failure", "pass", "skipped"}));
}

TEST_F(Agreement, DeterministicPassesOnlyIfOneOfTheHuntsSeedsRanTwice) {
  const auto deterministic = [&](const std::string& options) {
    dice("hunt dice.textproto --store s --junit j.xml " + options);
    return junit_result(shell_.read("j.xml"), "deterministic");
  };
  EXPECT_EQ(deterministic("--seeds 1..2 --twice 1000"), "pass");
  EXPECT_EQ(deterministic("--seeds 3..4 --twice 0"), "skipped");
  EXPECT_EQ(deterministic("--seeds 2..4 --twice 0"), "pass") << "seed 2 did, says the store";
}

TEST_F(Agreement, JUnitPassesNothingThatWasNotEvaluated) {
  shell_.run("seedbed hunt kv/calm --seeds 2 --mutant kv.abort --junit j.xml");
  for (const char* name : {"Linearizable", "Progress", "deterministic", "conclusive"}) {
    EXPECT_EQ(junit_result(shell_.read("j.xml"), name), "skipped") << name;
  }
  EXPECT_EQ(junit_result(shell_.read("j.xml"), "runs to its end"), "failure");
  shell_.run("seedbed hunt kv/calm --fail-fast --mutant kv.forgetful --junit j.xml");
  EXPECT_EQ(junit_result(shell_.read("j.xml"), "coverage"), "skipped");
}

TEST_F(Agreement, VersionNamesSeedbedsVersionAndTheProgramsRevision) {
  EXPECT_TRUE(shell_.run("seedbed --version | grep -E '^seedbed [0-9.]+ .revision [^ ]+.$'").code ==
              0);
  EXPECT_TRUE(dice("--version").out.starts_with("dice (revision r1), built with Seedbed 0."));
}

}  // namespace
}  // namespace seedbed
