// What teachers do with an exercise of their own. Each test has a copy of the guide's example in
// teacher/.
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "tests/places/places.h"
#include "tests/shell/shell.h"

namespace seedbed {
namespace {

using ::testing::IsSubstring;

// Sells each seat to every buyer.
constexpr const char* kDoubleSale = R"(return {"owner": request["buyer"]})";

class Teaching : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_EQ(shell.run("cp -r '" + repository() + "/docs/examples/seats' teacher").code, 0);
    reference = shell.read("teacher/solutions/seats.py");
  }

  Ran learn(const std::string& words) const {
    return shell.run("COLUMNS=300 " + command + " learn " + words);
  }
  Ran grade(const std::string& words) const {
    return learn("grade --exercise teacher --seeds 1 " + words);
  }
  // Grading then does not begin with the reference.
  void remove_solutions() const { shell.run("rm -r teacher/solutions"); }

  // A submission whose handler begins with `line`, and otherwise is the reference.
  void submit(const std::string& folder, const std::string& line) const {
    ASSERT_EQ(learn("start teacher --dir " + folder).code, 0);
    std::string text = reference;
    shell.write(folder + "/node.py",
                text.insert(text.find("    seat, buyer"), "    " + line + "\n"));
  }
  // A submission whose compiler waits for input that never comes.
  void submit_endless_build(const std::string& folder) const {
    learn("start teacher --lang cpp --dir " + folder);
    shell.run("mkfifo pipe");
    shell.write(folder + "/node.cc", "#include \"" + shell.path("pipe") + "\"\n");
  }
  // The rows as another implementation of RFC 4180 reads them.
  nlohmann::json rows_of(const std::string& file) const {
    return shell
        .run(
            "python3 -c 'import csv, json, sys; print(json.dumps(list(csv.DictReader("
            "open(sys.argv[1], encoding=\"utf-8-sig\", newline=\"\"), strict=True))))' " +
            file)
        .json();
  }

  Shell shell;
  // A wrapper around Python, such as that of pyenv, would take most of the time.
  std::string command = "env PATH=/usr/bin:\"$PATH\" " + program("seedbed");
  std::string reference;
};

TEST_F(Teaching, ALearnerNeedsOnlyTheHandoutAndGetsNoSolution) {
  shell.write("teacher/course.key", "secret of the course");
  ASSERT_EQ(learn("handout teacher 'the handout'").code, 0);
  ASSERT_EQ(learn("start 'the handout'").code, 0);
  EXPECT_EQ(shell.run("grep -rlE 'secret of|claim.ok' 'the handout' seats").out, "");
  shell.run("rm -r teacher 'the handout' && mv seats 'my work'");

  const Ran watched = learn("watch 'my work' --once");
  EXPECT_PRED_FORMAT2(IsSubstring, "replies name an owner", watched.out);
  const size_t begin = watched.out.find(program("seedbed") + " run");
  ASSERT_NE(begin, std::string::npos) << watched.out << watched.err;
  const Ran run = shell.run(watched.out.substr(begin, watched.out.find('\n', begin) - begin));
  EXPECT_PRED_FORMAT2(IsSubstring, "replies name an owner", run.out + run.err);
  EXPECT_PRED_FORMAT2(IsSubstring, "Hint 1 of 2", learn("hint 'my work'").out);

  shell.write("my work/node.py", reference);
  EXPECT_PRED_FORMAT2(IsSubstring, "100 of 100", learn("grade 'my work' --seeds 1").out);
}

TEST_F(Teaching, ASubmissionCannotReplaceTheExercise) {
  remove_solutions();
  submit("work", kDoubleSale);
  shell.write("work/exercise/scenarios/check.py", R"(print('{"findings": []}'))");
  shell.run("sed -i 's/points: 30/points: 900/' work/exercise/exercise.textproto");
  EXPECT_PRED_FORMAT2(IsSubstring, "1840 of 1840", learn("grade work --seeds 1").out);
  EXPECT_TRUE(is_one_error(learn("grade work --key winter").err, "--exercise"));
  EXPECT_TRUE(is_one_error(learn("grade work --json").err, "--exercise"));

  const nlohmann::json result = grade("work --key winter --reveal --json").json();
  EXPECT_EQ(result["max_points"], 100);
  EXPECT_EQ(result["submissions"][0]["points"], 0) << result;
  shell.run("cp teacher/scenarios/check.py work/exercise/scenarios");
  const Ran replayed = shell.run("cd work && " + command + " replay revealed/rush.repro");
  EXPECT_PRED_FORMAT2(IsSubstring, "one owner", replayed.out + replayed.err);
}

TEST_F(Teaching, RecordsOfTheLearnersProgramEarnNothing) {
  remove_solutions();
  // The checker would believe that "x" has asked for the seat.
  submit("forger", R"(node.invoke("book", "x", request["seat"]); return {"owner": "x"})");
  // The name of this assertion would blame the teacher.
  submit("blamer", R"(node.unreachable("CheckerRuns"))");
  const nlohmann::json result = grade("forger blamer --json").json()["submissions"];
  EXPECT_EQ(result[0]["tests"][0]["check"], "owners asked") << result[0];
  EXPECT_EQ(result[1]["status"], "graded") << result[1];
  EXPECT_EQ(result[1]["points"], 0);
}

TEST_F(Teaching, CheckersGetObservationsOfTheLearnerOnlyIfTheExerciseAsks) {
  remove_solutions();
  submit("work", R"(node.observe("mood", "fine"))");
  shell.run(
      "sed -i 's/^    asked = /    run.always(run.observations, \"seen\", \"none\")\\n&/' "
      "teacher/scenarios/check.py");
  EXPECT_EQ(grade("work --json").json()["submissions"][0]["points"], 0);
  shell.run("echo 'observations: true' >>teacher/exercise.textproto");
  EXPECT_EQ(grade("work --json").json()["submissions"][0]["points"], 100);
}

TEST_F(Teaching, ABrokenProgramOfTheExerciseGivesNoGrade) {
  submit("work", "pass");
  shell.write("teacher/scenarios/check.py", "print('nonsense')");
  EXPECT_PRED_FORMAT2(IsSubstring, "the reference solution teacher/solutions/seats.py fails",
                      grade("work").err);
  remove_solutions();
  for (const char* broken : {"check.py", "customer.py"}) {
    shell.write(std::string("teacher/scenarios/") + broken, "1 / 0");
    shell.write("results.json", R"({"score": 100})");  // of an earlier run
    EXPECT_EQ(grade("work --csv grades.csv --gradescope results.json").code, 4);
    const nlohmann::json row = rows_of("grades.csv")[0];
    EXPECT_EQ(row["status"], "error");
    EXPECT_EQ(row["points"], "");
    EXPECT_PRED_FORMAT2(IsSubstring, broken, row["reason"].get<std::string>());
    EXPECT_NE(shell.run("test -e results.json").code, 0);
  }
  shell.write("work/exercise/scenarios/customer.py", "1 / 0");
  EXPECT_TRUE(is_one_error(learn("watch work --once").err, "tell its author"));
}

TEST_F(Teaching, EachSubmissionOfAClassGetsItsRowAndTheSameGradeTwice) {
  remove_solutions();
  submit("right", "pass");
  submit("wrong", kDoubleSale);
  submit("hangs", R"(if len(node.roles["customer"]) > 1: sum(range(10**18)))");
  submit("floods", R"(while True: node.log("x" * 100_000))");
  submit_endless_build("endless");
  learn("start teacher --lang cpp --dir broken");
  shell.write("broken/node.cc", "nonsense");
  learn("start echo");
  shell.run(
      "mkdir empty wrapped && cp -r right wrapped && cp -r right linked && touch work.zip && "
      "ln -sf ../right/node.py linked/node.py");
  struct Row {
    std::string name;
    std::string points;
    std::string reason;
  };
  const std::vector<Row> expected{{"right", "100", ""},
                                  {"wrong", "0", "one owner"},
                                  {"hangs", "60", "hung (a loop without system calls) on book"},
                                  {"floods", "0", "ProgramRuns"},
                                  {"endless", "0", "the build did not end within 2 s"},
                                  {"broken", "0", "node.cc:1:1: error"},
                                  {"echo", "0", "an attempt at 'echo'"},
                                  {"empty", "0", "no learn.textproto"},
                                  {"wrapped", "100", ""},
                                  {"linked", "0", "no ordinary file node.py"},
                                  {"work.zip", "0", "no folder"},
                                  {"absent", "0", "no such folder"}};
  std::string words = "--key winter --build-limit 2s";
  for (const Row& row : expected) words += " " + row.name;
  const Ran ran = grade(words + " --jobs 2 --csv first.csv");
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  EXPECT_PRED_FORMAT2(IsSubstring, "[12/12]", ran.err);
  grade(words + " --jobs 1 --csv second.csv");
  const nlohmann::json first = rows_of("first.csv");
  const nlohmann::json second = rows_of("second.csv");
  ASSERT_EQ(first.size(), expected.size());
  for (size_t i = 0; i < expected.size(); ++i) {
    SCOPED_TRACE(first[i].dump());
    EXPECT_EQ(first[i]["name"], expected[i].name);
    EXPECT_EQ(first[i]["points"], expected[i].points);
    EXPECT_EQ(second[i]["points"], expected[i].points);
    EXPECT_PRED_FORMAT2(IsSubstring, expected[i].reason, first[i]["reason"].get<std::string>());
  }
}

TEST_F(Teaching, APartThatUsesUpItsTimeFails) {
  remove_solutions();
  shell.run("sed -i 's/step_limit_ms: 2000/step_limit_ms: 1000000/' teacher/scenarios/*.textproto");
  submit("slow", "sum(range(10**18))");
  EXPECT_EQ(grade("slow --time-limit 300ms --json").json()["submissions"][0]["tests"][2]["check"],
            "InTime");
}

TEST_F(Teaching, AnInterruptKeepsTheGradesSoFar) {
  remove_solutions();
  submit("done", "pass");
  submit_endless_build("endless");
  const Ran ran = shell.run(
      command +
      " learn grade done endless --exercise teacher --seeds 1 --jobs 1 --build-limit 1h --csv "
      "grades.csv & until test -e grades.csv || ! kill -0 $!; do sleep 0.1; done; kill $!; wait "
      "$!");
  EXPECT_EQ(ran.code, 130) << ran.err;
  const nlohmann::json rows = rows_of("grades.csv");
  EXPECT_EQ(rows[0]["points"], "100");
  EXPECT_EQ(rows[1]["status"], "interrupted");
  EXPECT_EQ(rows[1]["points"], "");
}

TEST_F(Teaching, NamesStayTextInASpreadsheet) {
  remove_solutions();
  const std::vector<std::string> marked{"=1+1", "+1",  "-1",   "@x",   "\tx",    "\rx", "007",
                                        "1e5",  "3-4", "TRUE", "mar1", "Sept 2", "＝1", "'x"};
  const std::vector<std::string> plain{"ann", "Zoë", "東京", "a,\"b\"", "two\nlines", "maria2b"};
  std::string words;
  std::vector<std::string> expected;
  for (const auto& [names, mark] : {std::pair(marked, "'"), std::pair(plain, "")}) {
    for (const std::string& name : names) {
      words += name == "'x" ? R"( "./'x")" : " './" + name + "'";
      expected.push_back(mark + name);
    }
  }
  ASSERT_EQ(grade("--csv grades.csv" + words).code, 0);
  EXPECT_TRUE(shell.read("grades.csv").starts_with("\xEF\xBB\xBFname,"));
  std::vector<std::string> cells;
  for (const auto& row : rows_of("grades.csv")) cells.push_back(row["name"]);
  EXPECT_EQ(cells, expected);
}

TEST_F(Teaching, GradescopeGetsScoresAndPlainText) {
  remove_solutions();
  submit("work", R"(if len(node.roles["customer"]) > 1: raise OSError("<b>\x1b[2J"))");
  ASSERT_EQ(grade("work --key winter --gradescope results.json").code, 0);
  const nlohmann::json results = nlohmann::json::parse(shell.read("results.json"));
  EXPECT_EQ(results["score"], 60);
  for (const char* format : {"output_format", "test_output_format", "test_name_format"})
    EXPECT_EQ(results[format], "text");
  EXPECT_EQ(results["tests"][0],
            R"({"name":"queue","score":30,"max_score":30,"status":"passed","output":""})"_json);
  EXPECT_EQ(results["tests"][1]["status"], "failed");
  const std::string output = results["tests"][1]["output"];
  EXPECT_PRED_FORMAT2(IsSubstring, "<b>", output);
  EXPECT_EQ(output.find('\x1b'), std::string::npos);
  EXPECT_EQ(output.find("\nseed "), std::string::npos);
}

TEST_F(Teaching, VerifyNamesTheMistakesInAFolder) {
  shell.run(
      "cd teacher && rm -r solutions scenarios/rush.textproto && "
      "sed -i '/queue/s/seeds: 3//; s/part: \"lossy\"/part: \"lousy\"/' exercise.textproto && "
      "sed -i 's/count: 2/& command: \"true\"/' scenarios/queue.textproto && "
      "ln -s ../README.md scenarios/link");
  const Ran ran = learn("verify teacher");
  EXPECT_EQ(ran.code, 1);
  const std::string text = shell.run(command + " learn verify teacher | tr -s ' \n' ' '").out;
  for (const char* mistake :
       {"rush.textproto: is missing", "no reference solution", "`seeds`",
        "'lousy', which does not exist", "every role has a command", "link: is a link"})
    EXPECT_PRED_FORMAT2(IsSubstring, mistake, text);
  EXPECT_TRUE(is_one_error(learn("start teacher").err, "`seeds`"));
}

TEST_F(Teaching, VerifyNamesSolutionsThatDoNotDoWhatTheExerciseSays) {
  shell.write("teacher/solutions/seats.py.wrong",
              "== wrong-reply\r\n-node.run()\r\n+1 / 0\r\n== own-list\r\n== typo\r\n");
  const std::string text =
      shell.run(command + " learn verify teacher --seeds 1 | tr -s ' \n' ' '").out;
  for (const char* problem :
       {"wrong-reply should fail by 'replies name an owner'", "own-list earns all points",
        "no mistake called 'typo'", "read-then-write has no wrong solution",
        "no wrong solution fails the part lossy"})
    EXPECT_PRED_FORMAT2(IsSubstring, problem, text);
  shell.write("teacher/solutions/seats.py.wrong", "== own-list\n-no such text\n");
  EXPECT_TRUE(is_one_error(learn("verify teacher").err, "seats.py.wrong:2: "));
}

TEST_F(Teaching, VerifyTakesTheSolutionsOfTheCourse) {
  const Ran ran = learn("verify where-is-state --solutions '" + repository() +
                        "/tests/commands/learn/solutions'");
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
}

}  // namespace
}  // namespace seedbed
