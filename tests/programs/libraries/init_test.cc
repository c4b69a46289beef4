// seedbed init, and the projects that it writes.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <ostream>
#include <string>

#include "tests/pattern/pattern.h"
#include "tests/places/places.h"
#include "tests/programs/libraries/user_shell.h"

namespace seedbed {
namespace {

TEST(Init, WritesTheProjectAndItsLibraryIntoTheCurrentFolder) {
  const UserShell shell;
  shell.write("notes.txt", "mine");
  const Ran ran = shell.run("seedbed init --lang JS");
  EXPECT_EQ(ran.code, 0);
  EXPECT_TRUE(mentions(ran, "next:       node --test\n"));
  EXPECT_EQ(shell.read("seedbed.js"), shell.read(repository() + "/nodes/javascript/seedbed.js"));
  EXPECT_TRUE(mentions(shell.run("cat bank.js"), "require(\"./seedbed.js\")"));
  EXPECT_EQ(shell.read("notes.txt"), "mine");
}

TEST(Init, WritesNothingIfAPathIsTaken) {
  const UserShell shell;
  shell.write("taken/README.md", "mine");
  shell.write("taken/seedbed", "a file where a folder is needed");
  shell.run("ln -s ../elsewhere taken/go.mod");
  const Ran ran = shell.run("seedbed init --lang go taken");
  EXPECT_EQ(ran.code, 4);
  EXPECT_TRUE(is_one_error(ran.out, "'taken' already has README.md, go.mod, seedbed, so nothing"));
  EXPECT_EQ(shell.run("LC_ALL=C ls -A taken").out, "README.md\ngo.mod\nseedbed\n");
  EXPECT_EQ(shell.read("taken/README.md"), "mine");
}

TEST(Init, NamesTheCauseOfBadArguments) {
  const UserShell shell;
  shell.write("file", "");
  for (const auto& [arguments, cause] :
       {std::pair("", "--lang is required: choose one of cpp, go, java, javascript"),
        {"--lang cobol", "no project in the language 'cobol': choose one of cpp, go"},
        {"--lang go file", "'file' exists and is no folder"},
        {"--lang go file/below", "'file/below' cannot be created: Not a directory"},
        {"--lang go ''", "the name of the folder is empty"}}) {
    const Ran ran = shell.run(std::string("seedbed init ") + arguments);
    EXPECT_EQ(ran.code, 4) << arguments;
    EXPECT_TRUE(is_one_error(ran.out, cause));
  }
}

TEST(Init, CopiesTheSkillIntoAProjectAndNeverReplacesIt) {
  const UserShell shell;
  const std::string copy = "shop/.agents/skills/seedbed/SKILL.md";
  shell.write("shop/.agents/skills/other/SKILL.md", "mine");
  EXPECT_TRUE(mentions(shell.run("seedbed init --template skill shop"), copy));
  EXPECT_TRUE(shell.read(copy).starts_with("---\nname: seedbed\ndescription: "));
  shell.write(copy, "edited");
  const Ran again = shell.run("seedbed init --template skill shop");
  EXPECT_EQ(again.code, 4);
  EXPECT_TRUE(is_one_error(again.out, "exists, so nothing was written"));
  EXPECT_EQ(shell.read(copy), "edited");
}

TEST(Init, CompletesLanguages) {
  EXPECT_EQ(UserShell().run("seedbed completion --words init --lang j").out, "java\njavascript\n");
}

TEST(Init, InACloneSuggestsItsScriptIfSeedbedIsNotOnThePath) {
  const Ran ran =
      UserShell().run("PATH=/nowhere '" + program("seedbed") + "' init --lang go 'a b'");
  EXPECT_TRUE(mentions(ran, "cd 'a b'\n"));
  EXPECT_TRUE(Regex(R"(export PATH="\$PATH":.*/tools'?\n)").search(ran.out));
}

TEST(Init, AnInstallationWritesTheSameProjectsAsAClone) {
  const UserShell shell;
  const std::string build = std::filesystem::path(program("seedbed")).parent_path().parent_path();
  const Ran ran = shell.run("set -e; cmake --install '" + build + R"(' --component command \
        --prefix prefix >/dev/null
      for language in cpp go java javascript rust; do
        seedbed init --lang $language cloned/$language >/dev/null
        PATH=/nowhere prefix/bin/seedbed init --lang $language installed/$language
      done
      diff -r cloned installed)");
  EXPECT_EQ(ran.code, 0) << ran.out;
  EXPECT_TRUE(mentions(ran, "/prefix/bin\n"));
}

struct Project {
  std::string language;
  std::string test;
};

void PrintTo(const Project& project, std::ostream* out) { *out << project.language; }

class Projects : public ::testing::TestWithParam<Project> {};

// Applies the diff in the README to the file that the sentence before it names.
void apply_fix(const UserShell& shell, const std::string& folder) {
  const std::string readme = shell.read(folder + "/README.md");
  RegexMatch fix;
  ASSERT_TRUE(Regex("line of `(.+)`.*\n\n```diff\n-(.+)\n\\+(.+)\n```").search(readme, &fix));
  const std::string file = folder + "/" + fix[1];
  std::string source = shell.read(file);
  const size_t at = source.find(fix[2]);
  ASSERT_NE(at, std::string::npos);
  shell.write(file, source.replace(at, fix[2].size(), fix[3]));
}

TEST_P(Projects, TheTestFindsTheBugAndPassesWithTheFixOfTheReadme) {
  const auto& [language, test] = GetParam();
  const UserShell shell;
  if (const std::string why = shell.missing_tools(language); !why.empty()) GTEST_SKIP() << why;
  EXPECT_TRUE(mentions(shell.run("seedbed init --lang " + language + " 'my bank'"), test + "\n"));
  // Nothing below depends on how far the shrinker gets in its time.
  const std::string run_test = "cd 'my bank' && SEEDBED_SHRINK_TIME=100ms GOPROXY=off " + test;

  // The hunt ends with its first finding, however many seeds it may use.
  const Ran buggy = shell.run("export SEEDBED_SEEDS=1..40; " + run_test);
  EXPECT_NE(buggy.code, 0);
  EXPECT_TRUE(mentions(buggy, "each deposit counts once: c2 (customer) found it false"));
  EXPECT_TRUE(mentions(buggy, "What led to it"));
  EXPECT_TRUE(mentions(buggy, ".repro"));
  const std::string report = buggy.out.substr(buggy.out.find("VIOLATION"));
  EXPECT_LE(std::ranges::count(report.substr(0, report.find("--details")), '\n'), 39) << report;

  apply_fix(shell, "my bank");
  const Ran fixed = shell.run("export SEEDBED_SEEDS=1..6; " + run_test);
  EXPECT_EQ(fixed.code, 0) << fixed.out;
}

INSTANTIATE_TEST_SUITE_P(All, Projects,
                         ::testing::Values(Project{"cpp", "sh test.sh"}, Project{"go", "go test"},
                                           Project{"java", "sh test.sh"},
                                           Project{"javascript", "node --test"},
                                           Project{"rust", "cargo test"}),
                         [](const auto& info) { return info.param.language; });

}  // namespace
}  // namespace seedbed
