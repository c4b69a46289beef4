// The pages of this repository, and what the rules about them say of bad pages.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>
#include <string>
#include <vector>

#include "tests/docs/pages.h"
#include "tests/docs/transcript.h"
#include "tests/full_suite.h"
#include "tests/pattern/pattern.h"
#include "tests/places/places.h"
#include "tests/shell/shell.h"

namespace seedbed::docs {
namespace {

namespace fs = std::filesystem;

const fs::path kRoot = repository();

std::string read(const fs::path& path) {
  std::ifstream in(path, std::ios::binary);
  EXPECT_TRUE(in) << path;
  return {std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>()};
}

std::vector<std::string> pages() {
  std::vector<std::string> result;
  for (fs::recursive_directory_iterator at(kRoot), end; at != end; ++at) {
    const std::string name = at->path().filename().string();
    if (at->is_directory() &&
        (name == "build" || name == "node_modules" || name.starts_with("."))) {
      at.disable_recursion_pending();
    } else if (at->path().extension() == ".md") {
      result.push_back(fs::relative(at->path(), kRoot).generic_string());
    }
  }
  return result;
}

TEST(Pages, HaveNoDeadLinks) {
  EXPECT_GT(pages().size(), 5u);
  for (const std::string& page : pages()) {
    for (const std::string& dead : dead_links(page, read(kRoot / page), [](const std::string& to) {
           return fs::exists(kRoot / to);
         })) {
      ADD_FAILURE() << dead;
    }
  }
}

TEST(Pages, ADeadLinkIsFoundWhereverItStands) {
  const auto exists = [](const std::string& path) { return path == "docs/a.md"; };
  EXPECT_EQ(dead_links("docs/b.md", "see [a](a.md) and [c](c.md).", exists).size(), 1u);
  EXPECT_EQ(dead_links("docs/b.md", "[a](a.md \"?x\") [c](c.md \"?x\")", exists).size(), 1u);
  EXPECT_EQ(dead_links("README.md", "| x | [a](a.md) |", exists).size(), 1u);
  EXPECT_EQ(dead_links("README.md", "[a](docs/a.md#part) [up](docs/x/../a.md)", exists).size(), 0u);
  EXPECT_EQ(dead_links("docs/b.md", "[part](#part) [w](https://example.org/x)", exists).size(), 0u);
  EXPECT_EQ(dead_links("docs/b.md", "`[a](x)` and\n```\n[a](x)\n```\n", exists).size(), 0u);
}

TEST(Pages, CodeOfTheGuideIsRun) {
  const std::string page = read(kRoot / "docs/guide/your_own_model.md");
  EXPECT_GE(code_blocks(page, "cpp").size(), 6u);
  for (const std::string& problem : code_problems(
           page,
           {read(kRoot / "tests/docs/account.h"), read(kRoot / "tests/docs/own_model_test.cc")})) {
    ADD_FAILURE() << problem;
  }
}

TEST(Pages, TheSagaOfOnesOwnIsTheOneThatIsBuilt) {
  const std::string page = read(kRoot / "docs/guide/saga.md");
  for (const std::string& problem :
       code_problems(page, {read(kRoot / "tests/consumer/trips/trips.cc")})) {
    ADD_FAILURE() << problem;
  }
}

TEST(Pages, CodeThatDiffersFromWhatIsRunIsFound) {
  const std::string source = "int a;\n  // ---\n  int b;\n    int c;\n\n  // ---\nint d;\n";
  const std::string good = "text\n```cpp\nint b;\n  int c;\n\n```\n```sh\nls\n```\n";
  EXPECT_EQ(code_problems(good, {source}).size(), 0u);
  EXPECT_EQ(code_problems(good, {source, source}).size(), 0u);
  EXPECT_EQ(code_problems(good + "```cpp\nint d;\n```\n", {source}).size(), 1u);
  EXPECT_EQ(code_problems("text", {source}).size(), 1u);
  EXPECT_EQ(code_problems("```cpp\nint b;\n```\n", {source}).size(), 2u);
}

std::vector<std::string> pages_with_commands() {
  std::vector<std::string> found = pages();
  std::erase_if(found,
                [](const std::string& page) { return transcripts(read(kRoot / page)).empty(); });
  std::sort(found.begin(), found.end());
  return found;
}

class Commands : public ::testing::TestWithParam<std::string> {};

// In their order, in a folder that looks like a clone that is built.
TEST_P(Commands, PrintWhatThePageShows) {
  const Shell shell;
  const std::string link = fmt::format(
      "mkdir tools build && ln -s '{0}' tools/seedbed && ln -s '{1}' build/release && ln -s "
      "'{2}/docs' '{2}/nodes' '{2}/tests' '{2}/scenarios' .",
      program("seedbed"), program(".."), repository());
  ASSERT_EQ(shell.run(link).code, 0);
  // Each command has a shell of its own, so these lines restore its variables and its folder.
  std::string prelude = R"(export PATH="$PWD/tools:$PATH" PYTHONPATH="$PWD/nodes/python"; )";
  for (const Transcript& transcript : transcripts(read(kRoot / GetParam()))) {
    if (transcript.is_for_full_suite && !is_full_suite()) return;
    if (!transcript.prerequisite.empty() && shell.run(prelude + transcript.prerequisite).code != 0)
      GTEST_SKIP() << "the rest of the page needs " << transcript.prerequisite;
    const Ran ran = shell.run(prelude + transcript.command);
    if (Regex(R"(cd \S+)").matches(transcript.command)) prelude += transcript.command + "; ";
    SCOPED_TRACE(fmt::format("$ {}\n{}{}", transcript.command, ran.out, ran.err));
    EXPECT_EQ(first_difference(transcript, ran.out), "");
    const bool shows_nothing =
        transcript.output.empty() || transcript.output == std::vector<std::string>{"..."};
    EXPECT_TRUE(ran.code == 0 || !shows_nothing);
  }
}

INSTANTIATE_TEST_SUITE_P(Of, Commands, ::testing::ValuesIn(pages_with_commands()),
                         [](const auto& info) { return fs::path(info.param).stem().string(); });

TEST(Pages, TheProtocolOfOnesOwnIsTheOneThatIsBuilt) {
  const std::string page = read(kRoot / "docs/reference/libraries/protocols_in_cpp.md");
  for (const std::string& problem :
       code_problems(page, {read(kRoot / "tests/consumer/register/register.cc")})) {
    ADD_FAILURE() << problem;
  }
  // The template is copied for users, so it has no marks.
  const auto unspaced = [](std::string text) {
    std::erase(text, ' ');
    return text;
  };
  const std::string code = unspaced(read(kRoot / "nodes/cpp/protocol/lease.cc") +
                                    read(kRoot / "nodes/cpp/protocol/lease_test.cc"));
  const std::string guide = read(kRoot / "docs/guide/your_own_protocol.md");
  for (const std::string& block : code_blocks(guide, "cpp"))
    EXPECT_NE(code.find(unspaced(block)), std::string::npos) << block;
}

TEST(Guide, ALineThatIsNotPrintedIsFound) {
  const auto difference = [](std::string shown) {
    const auto all = transcripts("text\n```console\n$ ls\n" + shown + "```\n");
    EXPECT_EQ(all.size(), 1u);
    EXPECT_EQ(all.front().command, "ls");
    return first_difference(all.front(), "one\ntwo 2.5 s\nthree\n");
  };
  EXPECT_EQ(difference("one\ntwo 2.5 s\nthree\n"), "");
  EXPECT_EQ(difference("one\n...\n"), "");
  EXPECT_EQ(difference("...\ntwo ...\nthree\n"), "");
  EXPECT_EQ(difference("one\nthree\n"), "three");
  EXPECT_EQ(difference("one\n"), "(nothing more)");
  EXPECT_EQ(difference("...\nthree\n...\ntwo 2.5 s\n"), "two 2.5 s");
  EXPECT_EQ(difference("one\ntwo ... s\nthree\n"), "");
  EXPECT_EQ(difference("one\ntwo ... ms\nthree\n"), "two ... ms");
}

TEST(Guide, NumbersVaryInOneBlockAndWordsInNone) {
  const std::string block = "```console\n$ ls\ntook 2.5 s, hash 0x1f\n```\n";
  const auto all = transcripts("<!-- numbers vary -->\n" + block + block);
  EXPECT_EQ(first_difference(all.at(0), "took 1,200 s, hash 0xab\n"), "");
  EXPECT_NE(first_difference(all.at(0), "took 2.5 ms, hash 0x1f\n"), "");
  EXPECT_NE(first_difference(all.at(1), "took 1,200 s, hash 0xab\n"), "");
}

TEST(Guide, ConditionsApplyOnlyBelowTheirComments) {
  const std::string block = "```console\n$ ls\n```\n";
  const auto all = transcripts(block + "<!-- needs: go version -->\n<!-- full suite -->\n" + block);
  EXPECT_EQ(all.at(0).prerequisite, "");
  EXPECT_FALSE(all.at(0).is_for_full_suite);
  EXPECT_EQ(all.at(1).prerequisite, "(go version)");
  EXPECT_TRUE(all.at(1).is_for_full_suite);
}

TEST(Pages, EveryProtocolHasItsSection) {
  const std::string page = read(kRoot / "docs/reference/protocols.md");
  for (const auto& folder : fs::directory_iterator(kRoot / "protocols")) {
    if (!fs::exists(folder.path() / "spec.h")) continue;
    EXPECT_NE(page.find("\n## " + folder.path().filename().string() + "\n"), std::string::npos)
        << folder.path();
  }
}

constexpr const char* kOverview = "docs/reference/systems.md";

TEST(Overview, HasEverySystemWithACommandThatRuns) {
  const std::string page = read(kRoot / kOverview);
  const Shell shell;
  ASSERT_EQ(shell.run(fmt::format("ln -s '{}/nodes' .", repository())).code, 0);
  for (const auto& protocol : shell.run(program("seedbed") + " list protocols --json").json()) {
    const std::string name = protocol["protocol"];
    const Regex row("\\n\\| \\[" + name + R"(\][^|]*\| \S[^|]+\| \S[^|]+\| `seedbed ([^`]+)` \|)");
    RegexMatch found;
    if (!row.search(page, &found)) {
      ADD_FAILURE() << name << " needs a row with its promise, its weakness and a command";
      continue;
    }
    const bool has_seed = found[1].find("--seed") != std::string::npos;
    const Ran ran = shell.run(program("seedbed") + " " + found[1] + (has_seed ? "" : " --seed 1"));
    EXPECT_EQ(ran.code, 0) << found[1] << "\n" << ran.out << ran.err;
  }
}

// Two screens of 30 lines and 100 columns. A reader does not see the targets of links.
TEST(Overview, FitsOnTwoScreens) {
  std::istringstream page(Regex(R"(\]\([^)]*\))").replace(read(kRoot / kOverview), ""));
  size_t lines = 0;
  for (std::string line; std::getline(page, line);) lines += 1 + line.size() / 101;
  EXPECT_LE(lines, 60U);
}

}  // namespace
}  // namespace seedbed::docs
