// The solutions of the built-in exercises stay in the repository: no package or site has them.
#include <gtest/gtest.h>

#include <filesystem>
#include <map>
#include <set>
#include <string>

#include "sim/core/strings.h"
#include "tests/pattern/pattern.h"
#include "tests/places/places.h"
#include "tests/shell/shell.h"

namespace seedbed {
namespace {

namespace fs = std::filesystem;

class Published : public ::testing::Test {
 protected:
  void SetUp() override {
    for (const auto& entry : fs::directory_iterator(root / "tests/commands/learn/solutions")) {
      // The guide solves echo, and each language has that program as its example.
      if (entry.path().filename() != "echo.py") solutions.insert(shell.read(entry.path()));
    }
    ASSERT_GE(solutions.size(), 18U);
  }

  // Compares contents, so that it also finds a copy under another name.
  void expect_no_solution(const fs::path& path, const std::string& source) const {
    constexpr size_t kLargestSolution = 100'000;
    if (fs::is_directory(path)) {
      for (const auto& entry : fs::directory_iterator(path)) expect_no_solution(entry, source);
    } else if (fs::is_regular_file(path) && fs::file_size(path) < kLargestSolution) {
      EXPECT_FALSE(solutions.contains(shell.read(path))) << source << " publishes " << path;
    }
  }

  Shell shell;
  fs::path root = repository();
  std::set<std::string> solutions;  // their contents
};

// The wheel is made of this component, and of files in nodes/, which the component also has.
TEST_F(Published, TheInstalledCommandHasNoSolution) {
  const fs::path build = fs::path(program("seedbed")).parent_path().parent_path();
  const Ran ran =
      shell.run("cmake --install '" + build.string() + "' --component command --prefix prefix");
  ASSERT_EQ(ran.code, 0) << ran.err;
  ASSERT_TRUE(fs::exists(shell.path("prefix/share/seedbed/exercises/raft")));
  expect_no_solution(shell.path("prefix"), "the installation");
}

// The site has a copy of each file that a page links to, and of all that is in a linked folder.
TEST_F(Published, NoPageOfTheSiteLinksToASolution) {
  const Regex link(R"(\]\(([^)#: ]+)[)#])");
  const Ran pages =
      shell.run("cd '" + root.string() +
                "' && find *.md docs exercises integrations protocols results -name '*.md'");
  std::map<fs::path, std::string> targets;
  for (const std::string& page : split_terminated(pages.out, '\n')) {
    const std::string text = shell.read(root / page);
    for (const RegexMatch& match : link.search_all(text))
      targets[((root / page).parent_path() / match[1]).lexically_normal()] = page;
  }
  ASSERT_TRUE(targets.contains(root / "exercises"));
  for (const auto& [target, page] : targets) expect_no_solution(target, page);
}

}  // namespace
}  // namespace seedbed
