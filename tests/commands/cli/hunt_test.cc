#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>

#include "tests/shell/shell.h"

namespace seedbed {
namespace {

TEST(Hunt, GoesOnAfterCrashesAndHangs) {
  const Shell shell;
  const auto crash = shell.run("seedbed hunt kv/calm --seeds 4 --mutant kv.segfault --json").json();
  EXPECT_EQ(crash["verdicts"]["crash"], 4);
  EXPECT_EQ(crash["failures"].size(), 4u);
  const auto hang =
      shell.run("seedbed hunt kv/calm --seeds 3 --mutant kv.spin --run-timeout 200ms --json")
          .json();
  EXPECT_EQ(hang["verdicts"]["hang"], 3);
  EXPECT_EQ(hang["failures"][0]["verdict"], "hang");
}

TEST(Hunt, GoesOnAfterARunThatTakesTooMuchMemory) {
  const Shell shell;
  const Ran ran = shell.run(
      "seedbed hunt kv/calm --seeds 2 --mutant kv.balloon --run-memory 300m --workers 1 --json");
  EXPECT_EQ(ran.code, 1);
  EXPECT_EQ(ran.json()["verdicts"]["memory"], 2);
  EXPECT_EQ(ran.json()["failures"][1]["verdict"], "memory");
  const Ran bad = shell.run("seedbed hunt kv/calm --run-memory 300");
  EXPECT_EQ(bad.code, 4);
  EXPECT_TRUE(is_one_error(bad.err, "--run-memory 300"));
}

// What bytes were said is in the text that a program writes, and what it prints is still a text.
TEST(Hunt, FindsWhatIsSaidInNoUtf8) {
  const Shell shell;
  const std::string mutant = " --mutant kv.mumble ";
  const Ran ran =
      shell.run("seedbed hunt kv/calm --seeds 4 --store s --junit j.xml --json" + mutant);
  EXPECT_EQ(ran.code, 1) << ran.err;
  EXPECT_EQ(ran.json()["verdicts"]["violation"], 4);
  EXPECT_EQ(ran.json()["lost"].size(), 0u);
  const std::string message = ran.json()["failures"][0]["message"];
  EXPECT_NE(message.find("it said \ufffd\ufffd and 20"), std::string::npos) << message;
  EXPECT_NE(shell.read("j.xml").find("it said \\xff\\xfe and 20"), std::string::npos);
  const std::string again = shell.run("seedbed list findings --store s --json").out;
  EXPECT_NE(again.find("it said"), std::string::npos) << again;

  EXPECT_EQ(shell.run("seedbed run kv/calm --seed 1 --record a.repro" + mutant).code, 1);
  const Ran replayed = shell.run("seedbed replay a.repro --json");
  EXPECT_EQ(replayed.code, 1) << replayed.err;
  EXPECT_EQ(replayed.json()["check"], "assertion");
  EXPECT_EQ(shell.run("seedbed shrink a.repro --out b.repro --time 1s").code, 0);
}

TEST(Hunt, ThatLostWhatASeedDidHasFailedAndNamesIt) {
  const Shell shell;
  const std::string line = "seedbed hunt kv/calm --seeds 7..9 --store s --mutant kv.scribble ";
  const Ran ran = shell.run(line + "--junit j.xml");
  EXPECT_EQ(ran.code, 3) << ran.out << ran.err;
  EXPECT_TRUE(ran.out.starts_with("FAILED")) << ran.out;
  EXPECT_NE(ran.out.find("nothing is known of seeds 7 to 9 of kv/calm"), std::string::npos)
      << ran.out;
  EXPECT_NE(shell.read("j.xml").find("errors=\"1\""), std::string::npos);
  const auto json = shell.run(line + "--json").json();
  ASSERT_EQ(json["lost"].size(), 1u) << "the store does not take them for run";
  EXPECT_EQ(json["lost"][0]["scenario"], "kv/calm");
  EXPECT_EQ(json["lost"][0]["first_seed"], 7);
  EXPECT_EQ(json["lost"][0]["last_seed"], 9);
  EXPECT_NE(json["failure"], "");
}

TEST(Hunt, GroupsWhatItFound) {
  const Shell shell;
  const std::string line = "seedbed hunt kv/faults --seeds 40 --mutant kv.forgetful";
  const auto json = shell.run(line + " --json").json();
  ASSERT_EQ(json["groups"].size(), 1u) << "one bug, under whatever faults";
  EXPECT_EQ(json["groups"][0]["count"], json["failures"].size());
  EXPECT_EQ(json["groups"][0]["check"], "Linearizable");
  EXPECT_GT(json["groups"][0]["faults"].size(), 0u);
  const std::string text = shell.run(line + " --details").out;
  EXPECT_NE(text.find("[Linearizable]  "), std::string::npos) << text;
  EXPECT_NE(text.find(" seeds\n"), std::string::npos) << "it needs no fault: " << text;
}

TEST(Hunt, ThatDoesNotFindAPlantedBugDoesNotPass) {
  const Shell shell;
  const std::string line = "seedbed hunt kv/calm --seeds 2 --mutant kv.static --twice 0";
  const Ran ran = shell.run(line);
  EXPECT_EQ(ran.code, 0);
  EXPECT_TRUE(ran.out.starts_with("NOT CAUGHT")) << ran.out;
  EXPECT_EQ(shell.run(line + " --json").json()["caught"], false);
}

TEST(Hunt, FitsAScreenHoweverMuchItFinds) {
  const Shell shell;
  for (const std::string columns : {"80", "120"}) {
    const Ran ran = shell.run("COLUMNS=" + columns +
                              " seedbed hunt kv/faults kv/calm kv/broken --seeds 20 --store s "
                              "--junit j.xml --mutant kv.forgetful");
    EXPECT_LE(std::count(ran.out.begin(), ran.out.end(), '\n'), 40) << ran.out;
    EXPECT_NE(ran.out.find("written     j.xml\n"), std::string::npos) << ran.out;
  }
}

TEST(Hunt, WritesJUnit) {
  const Shell shell;
  const Ran ran = shell.run(
      "seedbed hunt kv/faults kv/calm --seeds 30 --mutant kv.forgetful --junit report.xml");
  EXPECT_EQ(ran.code, 1);
  const std::string xml = shell.read("report.xml");
  EXPECT_NE(xml.find("<testsuites name=\"seedbed hunt\" tests=\"12\" failures=\"2\""),
            std::string::npos)
      << xml;
  EXPECT_NE(xml.find("<failure type=\"violation\" message=\""), std::string::npos);
  EXPECT_NE(xml.find("Reproduce: "), std::string::npos);
  EXPECT_NE(xml.find("name=\"Progress\"/>"), std::string::npos) << "a check that held";
  EXPECT_EQ(xml.find("put(k1,\"c"), std::string::npos) << "quotes are escaped";
  EXPECT_EQ(shell.run("seedbed hunt kv/calm --seeds 3 --junit no/report.xml").code, 4);
}

TEST(Hunt, ShowsAViolationBeforeALargerGroupOfInconclusiveRuns) {
  const Shell shell;
  shell.write("cut.textproto",
              "protocol: 'kv' workload { kind: 'register' } limits { events: 100 }");
  const std::string hunt =
      "seedbed hunt cut.textproto kv/faults --seeds 20 --mutant kv.late-assertion";
  ASSERT_EQ(shell.run(hunt + " --json").json()["groups"][0]["verdict"], "inconclusive");
  const std::string report = shell.run(hunt).out;
  EXPECT_LT(report.find("\n  assertion: "), report.find("\n  also found  ")) << report;
}

TEST(Hunt, MeasuresSeedsToDetection) {
  const Shell shell;
  const std::string line = "seedbed hunt kv/faults --detections 5 --seeds 50 --store s ";
  const Ran ran = shell.run(line + "--mutant kv.forgetful --json");
  EXPECT_EQ(ran.code, 0);
  const auto json = ran.json();
  EXPECT_EQ(json["mutant"], "kv.forgetful");
  EXPECT_EQ(json["check"], "Linearizable");
  EXPECT_EQ(json["ranges"], 5);
  EXPECT_EQ(json["caught"], 5);
  EXPECT_EQ(json["seeds"].size(), 5u);
  EXPECT_LE(json["min"], json["median"]);
  EXPECT_LE(json["median"], json["max"]);
  const Ran never = shell.run(line + "--mutant kv.deaf");
  EXPECT_EQ(never.code, 1);
  EXPECT_NE(never.out.find("caught in 0 of 5 ranges"), std::string::npos) << never.out;
  for (const std::string wrong : {"", "--mutant kv.deaf --twice 3", "kv/calm --mutant kv.deaf"}) {
    EXPECT_EQ(shell.run(line + wrong).code, 4) << wrong;
  }
}

TEST(Hunt, MeasuresSeedsUntilClientsSee) {
  const Shell shell;
  const std::string line = "seedbed hunt kv/faults --seeds 20 --clients-only --mutant ";
  const auto json = shell.run(line + "kv.deaf --detections 3 --json").json();
  EXPECT_EQ(json["check"], "Linearizable,Progress") << "any of them, not those that name it";
  EXPECT_EQ(json["caught"], 3);
  EXPECT_EQ(shell.run(line + "kv.assertion --detections 2 --json").json()["caught"], 0);
}

TEST(Hunt, FindsTheSameWithAnyNumberOfWorkers) {
  const Shell shell;
  const std::string line = "seedbed hunt kv/faults --seeds 40 --mutant kv.forgetful --json";
  const auto one = shell.run(line + " --workers 1").json();
  const auto four = shell.run(line + " --workers 4").json();
  for (const std::string field : {"runs", "verdicts", "failures", "faults", "probes", "events"}) {
    EXPECT_EQ(one[field], four[field]) << field;
  }
}

TEST(Hunt, TellsWhatRunsHaveSeenAtMost) {
  const Shell shell;
  const std::string line = "seedbed hunt kv/faults --seeds 10 --extremes";
  const std::string text = shell.run(line).out;
  const size_t begin = text.find("What kv has met at most");
  ASSERT_NE(begin, std::string::npos) << text;
  EXPECT_NE(text.find("history.Operation"), std::string::npos) << text;
  EXPECT_NE(text.find("No machine died"), std::string::npos) << text;
  std::istringstream lines(text.substr(begin));
  for (std::string one; std::getline(lines, one);) EXPECT_LE(one.size(), 100u) << one;
  const auto rows = shell.run(line + " --json").json()["extremes"]["kv"];
  ASSERT_FALSE(rows.empty());
  EXPECT_EQ(rows[0]["subject"], "message");
  EXPECT_GT(rows[0]["longest_ns"], 0);
  EXPECT_TRUE(rows[0]["deaths"].contains("after_sending"));
  EXPECT_EQ(shell.run(line + " --store s").code, 4) << "runs from before would be missing";
  EXPECT_FALSE(shell.run("seedbed hunt kv/faults --seeds 10 --json").json().contains("extremes"));
}

TEST(Hunt, PlantsGeneralMistakes) {
  const Shell shell;
  const std::string line = "seedbed hunt kv/faults --seeds 40 --sabotage";
  const Ran ran = shell.run(line);
  EXPECT_NE(ran.out.find("does not apply: it never writes to a disk"), std::string::npos)
      << ran.out;
  const auto json = shell.run(line + " --json").json();
  const auto& rows = json["sabotages"];
  EXPECT_EQ(rows.size(), shell.run("seedbed list mutants sabotage. --json").json().size());
  EXPECT_EQ(json["noticed"].get<int>() + json["missed"].get<int>() + json["idle"].get<int>(),
            static_cast<int>(rows.size()));
  EXPECT_EQ(ran.code, json["missed"] > 0 ? 1 : 0);
  for (const auto& row : rows) {
    if (row["status"] != "noticed") continue;
    EXPECT_EQ(row["mutant"], "sabotage.new-identity") << "this server keeps nothing on a disk";
    const Ran again = shell.run(row["reproduce"].get<std::string>());
    EXPECT_EQ(again.code, 1) << again.out;
    EXPECT_NE(again.out.find("sabotage.new-identity"), std::string::npos);
  }
  EXPECT_EQ(shell.run(line + " --mutant kv.deaf").code, 4);
}

TEST(Hunt, StopsAtTheFirstFindingIfAsked) {
  const Shell shell;
  const Ran ran = shell.run(
      "seedbed hunt kv/calm --seeds 100000 --fail-fast --workers 1 --mutant kv.assertion --json");
  EXPECT_EQ(ran.code, 1);
  EXPECT_EQ(ran.json()["failures"].size(), 1u);
}

TEST(Hunt, EndsWhenItsTimeIsUp) {
  const Shell shell;
  nlohmann::json json;
  // A busy machine may need more time for the first run.
  for (const std::string time : {"300ms", "3s", "30s"}) {
    json = shell.run("seedbed hunt kv/calm --json --time " + time).json();
    if (json["runs"] > 0) break;
  }
  EXPECT_GT(json["runs"], 0);
  EXPECT_FALSE(json["interrupted"]);
}

TEST(Hunt, NamesProbesThatNoRunReached) {
  const Shell shell;
  const Ran ran = shell.run("seedbed hunt kv/calm --seeds 3 --set expect.campaign_probe=kv.never");
  EXPECT_EQ(ran.code, 7) << "nothing broke, and not all was reached";
  EXPECT_TRUE(ran.out.starts_with("INCOMPLETE")) << ran.out;
  EXPECT_NE(ran.out.find("kv.never"), std::string::npos);
  EXPECT_NE(ran.out.find("--set expect.campaign_probe=kv.never --seeds 12 --explorer auto\n"),
            std::string::npos)
      << "four times as many: " << ran.out;
}

TEST(Hunt, NamesFaultsThatNeverFired) {
  const Shell shell;
  // A server that may not be down is not crashed: the fault is configured and suppressed.
  const std::string line = "seedbed hunt kv/faults --set 'faults.dose[0].fault=crash' --json";
  const Ran enough = shell.run(line + " --seeds 20");
  EXPECT_EQ(enough.code, 7);
  ASSERT_EQ(enough.json()["missing"].size(), 1u);
  EXPECT_NE(enough.json()["missing"][0].get<std::string>().find("crash"), std::string::npos);
  const Ran few = shell.run(line + " --seeds 19");
  EXPECT_EQ(few.json()["missing"].size(), 0u);
}

TEST(Hunt, ProgressIsPlainWithoutATerminal) {
  const Shell shell;
  const Ran ran = shell.run("seedbed hunt kv/calm --seeds 300");
  EXPECT_EQ(ran.code, 0);
  EXPECT_EQ((ran.out + ran.err).find('\x1b'), std::string::npos);
  EXPECT_EQ(ran.err.find('\r'), std::string::npos);
}

}  // namespace
}  // namespace seedbed
