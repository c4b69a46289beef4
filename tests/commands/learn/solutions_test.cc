// The grader is graded: each skeleton fails, each reference solution passes, and each wrong one is
// recognised. SEEDBED_SEEDS=500 gives the references that many seeds in each scenario; otherwise
// they get 4, and 50 in the full suite.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "tests/full_suite.h"
#include "tests/pattern/pattern.h"
#include "tests/places/places.h"
#include "tests/shell/shell.h"
#include "tools/cli/learn/wrong_solutions.h"

namespace seedbed {
namespace {

namespace fs = std::filesystem;
using learn::WrongSolution;

std::string solutions_folder() { return repository() + "/tests/commands/learn/solutions/"; }

std::vector<std::string> solution_files() {
  std::vector<std::string> files;
  for (const auto& entry : fs::directory_iterator(solutions_folder())) {
    if (entry.path().extension() == ".wrong") files.push_back(entry.path().stem());
  }
  std::sort(files.begin(), files.end());
  return files;
}

class Solutions : public ::testing::TestWithParam<std::string> {
 protected:
  void SetUp() override {
    const Ran started =
        learn("start " + exercise + " --dir . --lang " + (suffix == ".cc" ? "env" : "python"));
    ASSERT_EQ(started.code, 0) << started.err;
    shell.write("work/journal.h", shell.read(solutions_folder() + "journal.h"));
  }
  Ran learn(const std::string& words) const {
    return shell.run("mkdir -p work && cd work && COLUMNS=80 " + program("seedbed") + " learn " +
                     words);
  }
  void hand_in(const std::string& text) const {
    const std::string name = suffix == ".txt" ? "answers" : is_design() ? "design" : "node";
    shell.write("work/" + name + suffix, text);
  }
  // Those that name a part, or those that do not. Grading a mistake of a late stage passes all
  // earlier stages first, which takes minutes, so only the full suite goes beyond the first one.
  std::vector<WrongSolution> wrong_ones(bool with_part) const {
    const std::string file = solutions_folder() + GetParam() + ".wrong";
    auto all = ::seedbed::learn::wrong_solutions(reference, shell.read(file), file);
    std::erase_if(all, [&](const WrongSolution& one) { return one.part.empty() == with_part; });
    if (!is_full_suite() && !all.empty()) all.resize(1);
    return all;
  }
  bool is_design() const { return suffix == ".textproto"; }
  std::string check_that_the_skeleton_fails() const {
    return suffix == ".txt" ? "RightAnswer" : is_design() ? "Placed" : "SpeaksProtocol";
  }

  Shell shell;
  std::string exercise = fs::path(GetParam()).stem();
  std::string suffix = fs::path(GetParam()).extension();
  std::string reference = shell.read(solutions_folder() + GetParam());
};

TEST_P(Solutions, TheSkeletonStartsAndFailsEveryPart) {
  const nlohmann::json grade = learn("grade --json").json();
  EXPECT_EQ(grade["points"], 0);
  EXPECT_EQ(grade["max_points"], 100);
  for (const auto& part : grade["tests"])
    EXPECT_EQ(part["check"], check_that_the_skeleton_fails()) << part;
}

TEST_P(Solutions, TheReferencePasses) {
  hand_in(reference);
  const char* seeds = std::getenv("SEEDBED_SEEDS");
  if (seeds == nullptr) seeds = is_full_suite() ? "50" : "2";
  const Ran ran = learn(std::string("grade --key tests --reveal --seeds ") + seeds);
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
}

TEST_P(Solutions, EachWrongOneIsRecognisedOnOneScreen) {
  const std::vector<WrongSolution> all = wrong_ones(/*with_part=*/false);
  ASSERT_FALSE(all.empty());
  for (const WrongSolution& wrong : all) {
    hand_in(wrong.text);
    const Ran ran = learn("watch --once");
    SCOPED_TRACE(wrong.title + "\n" + ran.out);
    EXPECT_EQ(ran.code, 1);
    // A mistake is recognised only by the check that it names.
    EXPECT_NE(shell.read("work/.last-mark").find("mistake: \"" + wrong.mistake + '"'),
              std::string::npos);
    EXPECT_LE(std::count(ran.out.begin(), ran.out.end(), '\n'), 24);
    EXPECT_TRUE(learn("hint").out.starts_with("Hint 1 of 4: "));
  }
}

// A part earns its points only if all its seeds pass. Hunting them is quicker than a whole grade.
TEST_P(Solutions, EveryOtherMistakeThatAHintNamesCostsPoints) {
  const std::string catalogue =
      shell.read(repository() + "/exercises/" + exercise + "/exercise.textproto");
  for (const WrongSolution& wrong : wrong_ones(/*with_part=*/true)) {
    RegexMatch seeds;
    ASSERT_TRUE(
        Regex('"' + wrong.part + R"(" points: \d+ seeds: (\d+))").search(catalogue, &seeds));
    hand_in(wrong.text);
    const Ran ran = shell.run("cd work && " + program("seedbed") + " hunt scenarios/" + wrong.part +
                              ".textproto --fail-fast --store none --json --seeds " + seeds[1]);
    ASSERT_EQ(ran.code, 1) << wrong.title << "\n" << ran.out << ran.err;
    const std::string check = ran.json()["failures"][0]["check"];
    EXPECT_TRUE(check != "ProgramRuns" && check != "SpeaksProtocol") << wrong.title << ran.out;
  }
}

INSTANTIATE_TEST_SUITE_P(All, Solutions, ::testing::ValuesIn(solution_files()),
                         [](const auto& info) { return Regex("[-.]").replace(info.param, "_"); });

TEST(Catalogue, EveryMistakeOfAnExerciseHasAWrongSolution) {
  const Shell shell;
  const nlohmann::json exercises = shell.run(program("seedbed") + " learn list --json").json();
  EXPECT_GE(exercises.size(), 18U);
  const Regex named("mistake \\{\\s+name: \"(.*)\"");
  for (const auto& row : exercises) {
    const std::string name = row["exercise"];
    const std::string catalogue =
        shell.read(repository() + "/exercises/" + name + "/exercise.textproto");
    const std::string wrong = shell.run("cat " + solutions_folder() + name + ".*.wrong").out;
    EXPECT_FALSE(wrong.empty()) << name;
    for (const RegexMatch& match : named.search_all(catalogue)) {
      EXPECT_NE(wrong.find("== " + match[1] + "\n"), std::string::npos) << name << " " << match[1];
    }
  }
}

}  // namespace
}  // namespace seedbed
