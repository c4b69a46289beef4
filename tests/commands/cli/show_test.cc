// seedbed show and seedbed state, which print a trace as text.
#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>

#include "tests/shell/shell.h"

namespace seedbed {
namespace {

class Show : public ::testing::Test {
 protected:
  Show() { shell_.run("seedbed run kv/faults --seed 42 --trace a.trace"); }

  std::string show(const std::string& options) const {
    return shell_.run("seedbed show a.trace " + options).out;
  }
  static size_t lines(const std::string& text) {
    return static_cast<size_t>(std::count(text.begin(), text.end(), '\n'));
  }

  const Shell shell_;
};

TEST_F(Show, SaysWhatHappened) {
  const std::string all = show("");
  EXPECT_NE(all.find("0.000 s  n1 starts (incarnation 1)"), std::string::npos)
      << all.substr(0, 400);
  EXPECT_NE(all.find(" asks put(k"), std::string::npos);
  EXPECT_NE(all.find("n1 logs: serves from now on"), std::string::npos);
  EXPECT_GT(lines(show("--all")), lines(all));
}

TEST_F(Show, KeepsToTheTimeTheNodeAndTheKey) {
  const std::string some = show("--from 1s --to 2s --node n1 --key k1");
  EXPECT_GT(lines(some), 0u);
  EXPECT_LT(lines(some), lines(show("--from 1s --to 2s --node n1")));
  std::istringstream stream(some);
  for (std::string line; std::getline(stream, line);) {
    EXPECT_TRUE(line.starts_with("1.") || line.starts_with("2.000")) << line;
    EXPECT_NE(line.find("n1"), std::string::npos) << line;
    EXPECT_NE(line.find("k1"), std::string::npos) << line;
  }
  EXPECT_EQ(shell_.run("seedbed show a.trace --key nothing-has-this-name").code, 5);
}

TEST_F(Show, TakesTimesAsReportsWriteThem) {
  EXPECT_EQ(show("--from 0s --to 1s"), show("--to 1000ms"));
  EXPECT_EQ(show("--from 0.25s --to 1.000s"), show("--from 250ms --to 1s"));
  for (const std::string wrong : {"7", "s", "1.2.3s", "-1s", "5h"}) {
    const Ran ran = shell_.run("seedbed show a.trace --from=" + wrong);
    EXPECT_EQ(ran.code, 4) << wrong;
    EXPECT_TRUE(is_one_error(ran.err, "as in 0s, 7.204s or 350ms"));
  }
}

TEST_F(Show, NamesWhatItDoesNotKnow) {
  const Ran ran = shell_.run("seedbed show a.trace --node n7");
  EXPECT_EQ(ran.code, 4);
  EXPECT_TRUE(is_one_error(ran.err, "unknown node 'n7'"));
  shell_.write("none.trace", "no trace");
  EXPECT_EQ(shell_.run("seedbed show none.trace").code, 4);
}

TEST_F(Show, WritesJsonForPrograms) {
  const std::string line = show("--json --to 1ms");
  const auto first = Ran{.out = line.substr(0, line.find('\n'))}.json();
  EXPECT_EQ(first["time_ns"], 0);
  EXPECT_TRUE(first.contains("kind"));
}

TEST_F(Show, SaysWhatIsProvenAboutANode) {
  const std::string state = shell_.run("seedbed state a.trace --at 1s --node n1").out;
  EXPECT_NE(state.find("a.trace at 1.000 s"), std::string::npos) << state;
  EXPECT_NE(state.find("process     up since"), std::string::npos) << state;
  EXPECT_EQ(state.find("\nn2\n"), std::string::npos) << state;
}

}  // namespace
}  // namespace seedbed
