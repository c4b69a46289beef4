// Promises that are weaker than linearizability.
#include <gtest/gtest.h>

#include "tests/shell/shell.h"

namespace seedbed {
namespace {

// A read that misses one write, which had ended 2 ms before it began.
constexpr char kStale[] =
    "{:process 1 :type :invoke :f :write :value 1 :time 1000000}\n"
    "{:process 1 :type :ok :f :write :value 1 :time 2000000}\n"
    "{:process 2 :type :invoke :f :write :value 2 :time 3000000}\n"
    "{:process 2 :type :ok :f :write :value 2 :time 4000000}\n"
    "{:process 3 :type :invoke :f :read :value nil :time 6000000}\n"
    "{:process 3 :type :ok :f :read :value 1 :time 7000000}\n";
// Each of two processes misses what the other wrote, and a third is in their way.
constexpr char kCrossed[] =
    "{:process 1 :type :invoke :f :write :value [:x 1]}\n"
    "{:process 1 :type :ok :f :write :value [:x 1]}\n"
    "{:process 2 :type :invoke :f :write :value [:y 1]}\n"
    "{:process 2 :type :ok :f :write :value [:y 1]}\n"
    "{:process 3 :type :invoke :f :write :value [:z 9]}\n"
    "{:process 3 :type :ok :f :write :value [:z 9]}\n"
    "{:process 1 :type :invoke :f :read :value [:y nil]}\n"
    "{:process 2 :type :invoke :f :read :value [:x nil]}\n"
    "{:process 1 :type :ok :f :read :value [:y nil]}\n"
    "{:process 2 :type :ok :f :read :value [:x nil]}\n";

bool says(const Ran& ran, const std::string& text) {
  return ran.out.find(text) != std::string::npos;
}

TEST(CheckSequential, LetsReadsBeLate) {
  const Shell shell;
  shell.write("stale.edn", kStale);
  EXPECT_EQ(shell.run("seedbed check stale.edn").code, 1);
  EXPECT_EQ(shell.run("seedbed check stale.edn --consistency linearizable").code, 1);
  const Ran text = shell.run("seedbed check stale.edn --consistency sequential");
  EXPECT_EQ(text.code, 0);
  EXPECT_TRUE(says(text, "sequential consistency of 3 operations")) << text.out;
  EXPECT_TRUE(says(text, "c1 write(\"1\") completed; c3 read() returned \"1\"")) << text.out;
  const auto json = shell.run("seedbed check stale.edn --consistency sequential --json").json();
  EXPECT_EQ(json["consistency"], "sequential");
  EXPECT_EQ(json["verdict"], "pass");
  EXPECT_EQ(json["evaluated"], 3);
  EXPECT_EQ(json["order"].size(), 3u);
  EXPECT_EQ(json["steps"], 0) << "of transactions, not of the search";
}

TEST(CheckSequential, ShowsTheSmallestContradictionByProcess) {
  const Shell shell;
  shell.write("crossed.edn", kCrossed);
  const std::string line = "seedbed check crossed.edn --nil-read nothing --consistency sequential";
  const Ran text = shell.run(line);
  EXPECT_EQ(text.code, 1);
  EXPECT_TRUE(says(text, "no order of these 4 operations keeps the order of c1 and c2"))
      << text.out;
  EXPECT_TRUE(says(text, "4 of 5 operations; none of them that happened can be left out"));
  EXPECT_TRUE(says(text, "c2          write(:y,\"1\") completed, began at line 3")) << text.out;
  EXPECT_FALSE(says(text, "c3"));
  EXPECT_EQ(text.out, shell.run(line).out);
  const auto json = shell.run(line + " --json").json();
  EXPECT_EQ(json["verdict"], "violation");
  EXPECT_EQ(json["counterexample"]["minimal"], true);
  EXPECT_EQ(json["counterexample"]["processes"].size(), 2u);
  EXPECT_EQ(json["counterexample"]["processes"][0]["operations"][1]["operation"], "read(:y)");
}

TEST(CheckSequential, NeedsNoOrderOfTime) {
  const Shell shell;
  shell.write("plume.txt", "w(0,1,2,3)\nr(0,1,4,5)\n");
  const std::string line = "seedbed check plume.txt --consistency sequential";
  const Ran levels = shell.run(line);
  EXPECT_EQ(levels.code, 0);
  EXPECT_TRUE(says(levels, "strong-session-serializable of 2 transactions"));
  EXPECT_EQ(shell.run("seedbed check plume.txt --model multi-register").code, 2);
  EXPECT_EQ(shell.run(line + " --model multi-register").code, 0);
}

TEST(CheckStaleness, MeasuresAndComparesWithBounds) {
  const Shell shell;
  shell.write("stale.edn", kStale);
  const std::string line = "seedbed check stale.edn --consistency staleness";
  const Ran text = shell.run(line);
  EXPECT_EQ(text.code, 0);
  EXPECT_EQ(text.out.rfind("MEASURED  ", 0), 0u) << text.out;
  EXPECT_TRUE(says(text, "2           0.002s        read() by c3 returned \"1\" at 0.007s"))
      << text.out;
  EXPECT_EQ(shell.run(line + " --max-versions 2 --max-staleness 2ms").code, 0);
  const Ran versions = shell.run(line + " --max-versions 1");
  EXPECT_EQ(versions.code, 1);
  EXPECT_TRUE(says(versions, "the object needs the last 2 values, and only the last is allowed"));
  const Ran time = shell.run(line + " --max-staleness 1999us");
  EXPECT_EQ(time.code, 1);
  EXPECT_TRUE(says(time, "the object is stale by 0.002s, and 0.001999s is allowed")) << time.out;
  const auto json = shell.run(line + " --max-versions 2 --json").json();
  EXPECT_EQ(json["verdict"], "pass");
  EXPECT_EQ(json["staleness"][0]["versions"], 2);
  EXPECT_EQ(json["staleness"][0]["time_ns"], 2'000'000);
  EXPECT_EQ(json["staleness"][0]["within"], true);
}

TEST(CheckStaleness, IsInconclusiveIfABoundCannotBeTold) {
  const Shell shell;
  std::string twice = kStale;
  twice += "{:process 1 :type :invoke :f :write :value 1 :time 8000000}\n";
  shell.write("twice.edn", twice);
  const std::string line = "seedbed check twice.edn --consistency staleness";
  EXPECT_EQ(shell.run(line).code, 0);
  const Ran ran = shell.run(line + " --max-staleness 1s");
  EXPECT_EQ(ran.code, 2);
  EXPECT_TRUE(says(ran, "was not found out: a value was written more than once")) << ran.out;
  EXPECT_EQ(shell.run(line + " --max-staleness 1s --max-versions 1").code, 1)
      << "one bound is broken, whatever the other is";
  shell.write("ghost.edn",
              "{:process 1 :type :invoke :f :read :value nil :time 5}\n"
              "{:process 1 :type :ok :f :read :value 7 :time 6}\n");
  EXPECT_EQ(shell
                .run("seedbed check ghost.edn --model register --consistency staleness "
                     "--max-versions 64")
                .code,
            1)
      << "nothing wrote it: no number would do";
}

TEST(CheckConsistency, WrongCombinationsAreNamed) {
  const Shell shell;
  shell.write("stale.edn", kStale);
  shell.write("queue.txt", "0\t:invoke\t:enqueue\t1\n0\t:ok\t:enqueue\t1\n");
  shell.write("plume.txt", "w(0,1,2,3)\n");
  shell.write("untimed.edn", "{:process 1 :type :invoke :f :write :value 7}\n");
  ASSERT_EQ(shell.run("seedbed run kv/calm --seed 42 --trace a.trace").code, 0);
  const std::pair<std::string, std::string> mistakes[] = {
      {"stale.edn --consistency seqential", "did you mean 'sequential'?"},
      {"stale.edn --max-versions 2", "--max-versions: needs --consistency staleness"},
      {"stale.edn --consistency staleness --max-versions 0", "--max-versions"},
      {"stale.edn --consistency staleness --max-staleness 5", "as in 0s, 500us, 20ms or 1.5s"},
      {"stale.edn --consistency staleness --certificate x", "--certificate: there is none of"},
      {"stale.edn --consistency staleness --model queue", "not of the model queue"},
      {"queue.txt --consistency staleness", "not of the model queue"},
      {"plume.txt --consistency staleness --model kv", "needs an order of time"},
      {"plume.txt --consistency staleness", "not of transactions"},
      {"stale.edn --allow-negative-balances", "needs accounts of a bank"},
      {"untimed.edn --consistency staleness --max-staleness 1s", "the file has no times"},
      {"--verify x.cert --consistency sequential", "--consistency: does not go with --verify"},
      {"a.trace --initial 5", "--initial: needs --model or --consistency"}};
  for (const auto& [line, says_so] : mistakes) {
    const Ran ran = shell.run("seedbed check " + line);
    EXPECT_EQ(ran.code, 4) << line << '\n' << ran.out << ran.err;
    EXPECT_EQ(ran.out, "") << line;
    EXPECT_TRUE(is_one_error(ran.err, says_so)) << line << '\n' << ran.err;
  }
}

TEST(CheckConsistency, JudgesARunOfOurs) {
  const Shell shell;
  ASSERT_EQ(shell.run("seedbed run kv/calm --seed 42 --trace a.trace").code, 0);
  for (const std::string consistency : {"linearizable", "sequential"}) {
    const Ran ran = shell.run("seedbed check a.trace --consistency " + consistency);
    EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  }
  const Ran staleness = shell.run("seedbed check a.trace --consistency staleness");
  EXPECT_EQ(staleness.code, 2) << "each key sees more than reads and writes";
  EXPECT_TRUE(says(staleness, "is neither a read nor a write")) << staleness.out;
}

constexpr std::string_view kWriteSkew =
    "{:process 0 :type :invoke :f :txn :value [[:r :x nil] [:append :y 1]]}\n"
    "{:process 1 :type :invoke :f :txn :value [[:r :y nil] [:append :x 1]]}\n"
    "{:process 0 :type :ok :f :txn :value [[:r :x []] [:append :y 1]]}\n"
    "{:process 1 :type :ok :f :txn :value [[:r :y []] [:append :x 1]]}\n"
    "{:process 0 :type :invoke :f :txn :value [[:r :x nil]]}\n"
    "{:process 0 :type :ok :f :txn :value [[:r :x [1]]]}\n";

TEST(CheckIsolation, AnswersForTheLevelThatIsAskedFor) {
  const Shell shell;
  shell.write("skew.edn", kWriteSkew);
  const Ran strict = shell.run("seedbed check skew.edn");
  EXPECT_EQ(strict.code, 1);
  EXPECT_TRUE(says(strict, "G2-item (write skew), which serializable forbids")) << strict.out;
  EXPECT_TRUE(says(strict, "T1 did not find the 1 that T2 appended to :x")) << strict.out;
  EXPECT_TRUE(says(strict, "keeps strong-snapshot-isolation")) << strict.out;
  EXPECT_EQ(shell.run("seedbed check skew.edn --consistency SI").code, 0);
  EXPECT_EQ(shell.run("seedbed check skew.edn --consistency serializable").code, 1);
  const auto json = shell.run("seedbed check skew.edn --json").json();
  EXPECT_EQ(json["levels"]["snapshot-isolation"], "kept");
  EXPECT_EQ(json["levels"]["serializable"], "broken");
  EXPECT_EQ(json["anomalies"][0]["transactions"][0]["edge"], "rw");
}

TEST(CheckIsolation, ProvesWhatItSays) {
  const Shell shell;
  shell.write("skew.edn", kWriteSkew);
  for (const std::string level : {"strict-serializable", "snapshot-isolation", "causal"}) {
    shell.run("seedbed check skew.edn --certificate it.cert --html it.html --consistency " + level);
    const Ran proven = shell.run("seedbed check --verify it.cert");
    EXPECT_EQ(proven.code, 0) << proven.out << proven.err;
    EXPECT_TRUE(says(proven, level)) << proven.out;
  }
  // Of another history it proves nothing.
  shell.write("other.edn", std::string(kWriteSkew) +
                               "{:process 5 :type :invoke :f :txn :value [[:append :x 2]]}\n");
  EXPECT_EQ(shell.run("seedbed check --verify it.cert other.edn").code, 1);
}

TEST(CheckIsolation, KnowsWhatAFileCannotTell) {
  const Shell shell;
  shell.write("plume.txt", "w(0,1,2,3)\nr(0,1,4,5)\n");
  EXPECT_EQ(shell.run("seedbed check plume.txt --consistency strict-serializable").code, 2);
  shell.write("twice.txt", "w(0,1,2,3)\nw(0,1,3,4)\nr(0,1,4,5)\n");
  EXPECT_EQ(shell.run("seedbed check twice.txt").code, 0);
  std::string lines;
  for (const std::string steps : {"[[:append :x 1]]", "[[:append :x 1]]", "[[:r :x [1 1]]]"}) {
    for (const std::string type : {":invoke", ":ok"}) {
      lines += "{:process 0, :type " + type + ", :f :txn, :value " + steps + "}\n";
    }
  }
  shell.write("twice.edn", lines);
  EXPECT_EQ(shell.run("seedbed check twice.edn").code, 0);
  shell.write("deleted.edn",
              "{:process 0 :type :ok :f :txn :value [[:w :x 1]]}\n"
              "{:process 0 :type :ok :f :txn :value [[:delete :x]]}\n"
              "{:process 0 :type :ok :f :txn :value [[:r :x nil]]}\n");
  const Ran deleted = shell.run("seedbed check deleted.edn --certificate it.cert");
  EXPECT_EQ(deleted.code, 2);
  EXPECT_TRUE(says(deleted, "1 step or list element could not be judged")) << deleted.out;
  EXPECT_TRUE(says(deleted, "not written")) << deleted.out;
  EXPECT_TRUE(says(shell.run("seedbed check plume.txt --consistency read-committed"),
                   "strong-session-monotonic-atomic-view of 2 transactions"));
}

TEST(CheckIsolation, NamesWhatMayHaveBeenThereAtFirst) {
  const Shell shell;
  shell.write("zero.edn",
              "{:process 1 :type :invoke :f :txn :value [[:r :x nil]]}\n"
              "{:process 1 :type :ok :f :txn :value [[:r :x 0]]}\n"
              "{:process 1 :type :invoke :f :txn :value [[:w :x 0] [:w :y 1]]}\n"
              "{:process 1 :type :ok :f :txn :value [[:w :x 0] [:w :y 1]]}\n");
  const Ran zero = shell.run("seedbed check zero.edn");
  EXPECT_EQ(zero.code, 1);
  EXPECT_TRUE(says(zero, "\"0\" was there at first: it passes with --initial 0")) << zero.out;
  EXPECT_EQ(shell.run("seedbed check zero.edn --initial 0").code, 0);
}

// Transactions that run one after the other: "process type steps", as in "0 ok [:w :a 1]".
std::string serial(std::initializer_list<std::string> transactions) {
  std::string text;
  for (const std::string& one : transactions) {
    const size_t steps = one.find('[');
    for (const std::string& type : {std::string("invoke "), one.substr(2, steps - 2)}) {
      text += "{:process " + one.substr(0, 1) + " :type :" + type + ":f :txn :value [" +
              one.substr(steps) + "]}\n";
    }
  }
  return text;
}

struct IsolationCase {
  std::string history;
  std::string level;
  int code = 0;
  std::string text;  // a part of the report
};

void expect_verdicts_and_certificates(const std::vector<IsolationCase>& cases) {
  const Shell shell;
  for (const IsolationCase& one : cases) {
    shell.write("it.edn", one.history);
    const Ran ran = shell.run("seedbed check it.edn --certificate c --consistency " + one.level);
    EXPECT_EQ(ran.code, one.code) << one.history << ran.out << ran.err;
    EXPECT_TRUE(says(ran, one.text)) << one.text << "\n" << ran.out;
    const Ran verified = shell.run("seedbed check --verify c");
    EXPECT_EQ(verified.code, 0) << one.history << verified.out;
  }
}

TEST(CheckIsolation, FindsBadReadsBesideRepeatedValuesAndOwnWrites) {
  const std::string hidden =
      serial({"0 ok [:w :a 5]", "1 ok [:w :a 5]", "2 ok [:r :a 5]", "2 ok [:r :b 99]"});
  expect_verdicts_and_certificates(
      {{hidden, "strict-serializable", 1, "thin-air-read"},
       {hidden, "read-uncommitted", 1, "thin-air-read"},
       {serial({"0 fail [:w :a 20]", "1 ok [:w :a 30] [:r :a 20]"}), "read-committed", 1, "G1a"},
       {serial(
            {"0 ok [:append :a 1] [:append :a 2]", "1 ok [:append :a 3]", "2 ok [:r :a [2 1 3]]"}),
        "strict-serializable", 1, "T2 found that 2 without that 1 before it"},
       {serial({"0 ok [:w :a 1] [:r :b 4]", "0 ok [:r :a nil]", "1 info [:w :b 4]"}), "causal", 1,
        "G-single-item-process"}});
}

TEST(CheckIsolation, CertifiesOwnWritesUnknownWritersAndAbortedElements) {
  expect_verdicts_and_certificates(
      {{serial({"0 ok [:w :a 1] [:w :b 1]", "1 ok [:w :a 2] [:r :a 2] [:r :b 1]"}), "causal", 0,
        ""},
       {serial({"0 info [:w :a 3]", "1 ok [:w :a 3] [:r :a 3]"}), "serializable", 0, ""},
       {serial({"0 fail [:append :a 6]", "1 ok [:r :a [6]]"}), "read-uncommitted", 0, "G1a"},
       {serial({"0 ok [:append :a 1] [:append :a 1]", "1 ok [:r :a [1 1]]"}), "serializable", 0,
        ""},
       {serial({"0 ok [:w :a 1]", "0 ok [:w :a nil]", "0 ok [:r :a nil]"}), "strict", 0, ""},
       {serial({"0 ok [:r :a 0]", "1 info [:w :a 0]"}), "strict --initial 0", 0, ""}});
}

TEST(CheckIsolation, DescribesAnomaliesWithTheValuesOfTheFile) {
  const std::string early = serial({"0 ok [:r :a 1]", "1 ok [:w :a 1]", "2 ok [:w :a 1]"});
  const std::string before = "T1 at line 1 read :a=1, and returned before either write of 1 began";
  expect_verdicts_and_certificates(
      {{serial({"0 ok [:append :a 8] [:r :a nil]"}), "serializable", 1,
        "T1 appended 8 to :a, and then found nothing"},
       {serial({"0 ok [:append :a 10] [:append :a 30]", "1 ok [:append :a 20]",
                "2 ok [:r :a [10 20 30]]"}),
        "read-uncommitted", 1, "the 10 of T1 comes before the 20 of T2; in :a the 20 of T2"},
       {early, "strict-serializable", 1, before},
       {early, "strong-read-committed", 1, before}});
}

TEST(CheckIsolation, JudgesFilesWithoutInvocationsByEllesNames) {
  const std::string skew =
      "{:process 0 :type :ok :f :txn :value [[:append :a 1] [:append :b 1]]}\n"
      "{:process 1 :type :ok :f :txn :value [[:r :a [1]] [:r :b nil]]}\n";
  const std::string stale =
      "{:process 0 :type :ok :f :txn :value [[:w :a 1]]}\n"
      "{:process 0 :type :ok :f :txn :value [[:r :a nil]]}\n";
  expect_verdicts_and_certificates({{skew, "snapshot-isolation", 1, "read skew"},
                                    {skew, "read-committed", 0, ""},
                                    {stale, "serializable", 0, ""},
                                    {stale, "strong-session-serializable", 1, "-process"}});
}

TEST(CheckIsolation, AttributesAWrittenInitialValueAlikeWithAndWithoutAModel) {
  const Shell shell;
  shell.write("skew.txt",
              "w(0,0,0,0)\nw(1,0,0,0)\nr(0,0,1,1)\nw(1,1,1,1)\nr(1,0,2,2)\nw(0,1,2,2)\n");
  for (const std::string options : {"serializable", "sequential --model multi-register",
                                    "serializable --model multi-register"}) {
    EXPECT_EQ(shell.run("seedbed check skew.txt --consistency " + options).code, 1) << options;
  }
}

// --- Levels of operations that are no transactions ---

TEST(CheckLevels, OfOperationsTakeEachForATransaction) {
  const Shell shell;
  shell.write("stale.edn", kStale);
  const std::string line = "seedbed check stale.edn --consistency ";
  EXPECT_EQ(shell.run(line + "serializable").code, 0);
  const Ran strict = shell.run(line + "strict-serializable --certificate it.cert");
  EXPECT_EQ(strict.code, 1);
  EXPECT_TRUE(says(strict, "each operation is a transaction")) << strict.out;
  EXPECT_TRUE(says(strict, "G-single-item-realtime")) << strict.out;
  EXPECT_EQ(shell.run("seedbed check --verify it.cert").code, 0);
  shell.write("crossed.edn", kCrossed);
  const std::string crossed = "seedbed check crossed.edn --nil-read nothing --consistency ";
  EXPECT_EQ(shell.run(crossed + "serializable").code, 0);
  EXPECT_EQ(shell.run(crossed + "strong-session-serializable").code, 1);
}

// Two reads that no order of two whole additions explains.
TEST(CheckLevels, OfCountersAreThoseOfWholeOrders) {
  const Shell shell;
  shell.write(
      "counter.edn",
      "{:process 1 :type :invoke :f :add :value 1}{:process 2 :type :invoke :f :add :value 2}"
      "{:process 1 :type :ok :f :add :value 1}{:process 2 :type :ok :f :add :value 2}"
      "{:process 1 :type :invoke :f :read}{:process 1 :type :ok :f :read :value 1}"
      "{:process 2 :type :invoke :f :read}{:process 2 :type :ok :f :read :value 2}");
  const std::string line = "seedbed check counter.edn --consistency ";
  const Ran broken = shell.run(line + "snapshot-isolation");
  EXPECT_EQ(broken.code, 1);
  EXPECT_TRUE(says(broken, "no order explains these")) << broken.out;
  const Ran open = shell.run(line + "read-atomic --json");
  EXPECT_EQ(open.code, 2);
  EXPECT_TRUE(says(open, "updates that overlap may be lost there")) << open.out;
  EXPECT_EQ(open.json()["levels"]["read-atomic"], "undecided");
}

TEST(CheckLevels, KnowElleClisNamesOfWorkloads) {
  const Shell shell;
  shell.write("skew.edn", kWriteSkew);
  EXPECT_EQ(shell.run("seedbed check skew.edn --model list-append").code, 1);
  shell.write(
      "keys.edn",
      "{:process 1 :type :invoke :f :write :value 5}{:process 1 :type :ok :f :write :value 5}"
      "{:process 2 :type :invoke :f :read}{:process 2 :type :ok :f :read "
      ":value [5 [\"5_1\" nil]]}");
  const Ran ran = shell.run("seedbed check keys.edn --model sequential");
  EXPECT_EQ(ran.code, 1) << ran.out << ran.err;
  EXPECT_TRUE(says(ran, "one after the other")) << ran.out;
}

}  // namespace
}  // namespace seedbed
