// Exercises of questions: a run for each student, orders that the model judges, and copied folders.
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "tests/places/places.h"
#include "tests/shell/shell.h"

namespace seedbed {
namespace {

using ::testing::IsSubstring;

class Questions : public ::testing::Test {
 protected:
  Ran learn(const std::string& words) const {
    return shell.run("COLUMNS=300 " + program("seedbed") + " learn " + words);
  }
  nlohmann::json grade(const std::string& answers) const {
    shell.write("work/answers.txt", answers);
    return learn("grade work --json").json();
  }
  // A folder from a release whose questions were the same for all.
  void write_without_student(const std::string& folder, const std::string& exercise) const {
    shell.run("mkdir -p " + folder);
    shell.write(folder + "/learn.textproto", "exercise: \"" + exercise + "\"\n");
    shell.write(folder + "/answers.txt", "fullest: n4\ncapacity: 12,909\n");
  }
  // A teacher's exercise, whose only answer is 7 times the variable n.
  void write_exercise(const std::string& answer = "formula: 'sum(nodes, 1) * n'") const {
    shell.run("mkdir -p own");
    shell.write("own/README.md", "# Own\n\nCount.\n");
    shell.write("own/exercise.textproto",
                "per_student: true variable { name: 'n' min: 1 max: 4 }\n"
                "prepare: 'run outbox/calm --seed {seed} --set workload.operations=9 --trace t'\n"
                "part { name: 'all_nodes' points: 1 question: 'Times {n}?'\n"
                "answer { arguments: 'analyze state t' " +
                    answer + " } }");
  }

  Shell shell;
};

TEST_F(Questions, AStudentAlwaysGetsTheSameRunAndAnotherGetsAnother) {
  learn("start where-is-state --student 'Ann Lee' --dir ann");
  learn("start where-is-state --student ann.lee --dir again");
  learn("start where-is-state --student bob --dir bob");
  const auto tables = [&](const std::string& folder) {
    return shell.run(program("seedbed") + " analyze state " + folder + "/run.seedtrace").out;
  };
  EXPECT_EQ(tables("ann"), tables("again"));
  EXPECT_NE(tables("ann"), tables("bob"));
  shell.write("bob/answers.txt",
              shell.read(repository() + "/tests/commands/learn/solutions/where-is-state.txt"));
  const nlohmann::json copied = learn("grade bob --json").json();
  EXPECT_EQ(copied["student"], "bob");
  EXPECT_LE(copied["points"], 5);
}

TEST_F(Questions, TheOptionsOfStudentsAreRefusedWhereTheyMeanNothing) {
  EXPECT_TRUE(is_one_error(learn("start echo --student ann").err, "the same for every student"));
  EXPECT_TRUE(is_one_error(learn("start what-broke --student ' '").err, "needs a name"));
  EXPECT_TRUE(
      is_one_error(learn("grade a b --exercise what-broke --student a").err, "--match-names"));
}

TEST_F(Questions, AnyOrderCountsThatTheModelAllows) {
  learn("start what-broke --dir work");
  const std::vector<std::pair<std::string, std::string>> cases{
      {"order: 1 3 2 4 6 5 7 8", ""},
      {"order: 3, 1, 2, 6, 4, 5, 8, 7", ""},
      {"order: 1 3 2 4 6 8 9 7  # without 5", ""},
      {"order: 1 2 3 4 6 5 7 8", "operation 6 would get another answer"},
      {"order: 1 3 5 2 4 6 8 9", "Operation 2 must precede 5"},
      {"order: 1 3 2", "needs 8 operations"},
      {"order: 1 3 2 4 6 6 6 6", "6 appears twice"},
      {"order: 0", "has no operation 0"},
      {"suspects: #9 and #5", ""},
      {"suspects: 2, 5, 9", "The whole list is not"},
      {"sequential: 1 3 5 2 4 6 8 9 7", ""},
      {"sequential: 1 3 2 4 6 9 5 7 8", "Operation 5 must precede 9"}};
  for (const auto& [line, objection] : cases) {
    const nlohmann::json result = grade(line);
    EXPECT_EQ(result["points"] > 0, objection.empty()) << line;
    EXPECT_PRED_FORMAT2(IsSubstring, objection, result.dump()) << line;
  }
}

TEST_F(Questions, AFolderWithoutAStudentKeepsItsRunAndItsPoints) {
  const std::vector<std::pair<std::string, std::string>> sheets{
      {"what-broke", "key: k3\nvictim: 8\ndue: found nothing"},
      {"what-broke", "key: K3\nvictim: c8\ndue: nothing"},
      {"what-broke", "key: k3!\nvictim: 8 #2 was my first guess\ndue: foundnothing"},
      {"who-asks-what", "slowest: read_all\nhottest: a3\ninvalidations: 41"},
      {"where-is-state", "fullest: n4\ncapacity: 12,909\nwear: 24172"},
      {"cost-of-moving", "pause: 60263\nlongest: copy\nheaviest: catch-up"}};
  for (const auto& [exercise, answers] : sheets) {
    write_without_student("work", exercise);
    const nlohmann::json result = grade(answers);
    EXPECT_EQ(result["points"], 100) << result;
    EXPECT_EQ(result["tests"].size(), 3U);
  }
}

TEST_F(Questions, AClassShowsWhoseQuestionsEachFolderAnswers) {
  learn("start where-is-state --student Ann --dir ann");
  learn("start where-is-state --student cy --dir 17_cy_late");
  learn("start where-is-state --student eve --dir dan");
  learn("start where-is-state --dir fay");
  shell.run("cp -r ann bob");
  write_without_student("gus", "where-is-state");
  const std::string words = "grade --exercise where-is-state ann bob 17_cy_late dan fay gus";
  const std::string text = learn(words + " --csv grades.csv").out;
  for (const char* warning : {"ann: it answers the questions for 'Ann', and so does bob",
                              "bob: it answers the questions for 'Ann', and so does ann",
                              "dan: it answers the questions for 'eve', who is not",
                              "fay: it was started without", "gus: it names no student"})
    EXPECT_PRED_FORMAT2(IsSubstring, std::string("warning: ") + warning, text);
  EXPECT_EQ(text.find("warning: 17"), std::string::npos);
  EXPECT_PRED_FORMAT2(IsSubstring, "\"gus\",graded,70,100,30,40,0,,,,", shell.read("grades.csv"));
  EXPECT_PRED_FORMAT2(IsSubstring, ",\"eve\",\"it answers", shell.read("grades.csv"));

  const nlohmann::json strict = learn(words + " --match-names --json").json();
  for (const auto& row : strict["submissions"])
    EXPECT_EQ(row["status"], row["name"] == "ann" ? "graded" : "rejected") << row;
  EXPECT_PRED_FORMAT2(IsSubstring, "for 'Ann', and not those for 'bob'",
                      learn("grade --exercise where-is-state bob --student bob").out);
}

TEST_F(Questions, AnAnswerSheetIsReadInAnyEncodingOrItsFaultIsNamed) {
  write_without_student("work", "where-is-state");
  std::string wide = "\xFF\xFE";
  for (const char c : std::string("fullest: node 4\r\n\r\nwear: 24172\r\nwear:\r\n"))
    wide += std::string{c, '\0'};
  const nlohmann::json result = grade(wide);
  EXPECT_EQ(result["points"], 60);
  EXPECT_PRED_FORMAT2(IsSubstring, "has no line 'capacity:'", result.dump());
  shell.write("work/answers.txt", "{\\rtf1 fullest: n4}");
  EXPECT_TRUE(is_one_error(learn("grade work").err, "save it as plain text"));
}

TEST_F(Questions, ATeachersExerciseSkipsRunsThatFailItsCondition) {
  write_exercise("formula: 'sum(nodes, 1) * n' condition: 'n == 3'");
  ASSERT_EQ(learn("start ./own --student ann --dir work").code, 0);
  EXPECT_PRED_FORMAT2(IsSubstring, "# Times 3?\nall_nodes:", shell.read("work/answers.txt"));
  shell.write("work/answers.txt", "all_nodes: 21");
  EXPECT_EQ(learn("grade work --exercise ./own --json").json()["submissions"][0]["points"], 1);
}

TEST_F(Questions, AMistakeInATeachersExerciseIsNamedBeforeAnythingIsWritten) {
  write_exercise("formula: 'sum(nodes, size)'");
  EXPECT_TRUE(is_one_error(learn("start ./own --dir work").err, "unknown name 'size'"));
  write_exercise("formula: 'n' unit: 'furlong'");
  EXPECT_TRUE(is_one_error(learn("start ./own --dir work").err, "unknown unit 'furlong'"));
  write_exercise();
  shell.run("sed -i 's/{seed}/1/' own/exercise.textproto");
  EXPECT_TRUE(is_one_error(learn("start ./own --dir work").err, "{seed}"));
  EXPECT_NE(shell.run("test -e work").code, 0);
}

}  // namespace
}  // namespace seedbed
