// seedbed export, on real runs.
#include <gtest/gtest.h>

#include <set>
#include <string>

#include "tests/commands/exports/format_rules.h"
#include "tests/places/places.h"
#include "tests/shell/shell.h"

namespace seedbed {
namespace {

class ExportCommand : public ::testing::Test {
 protected:
  Ran seedbed(const std::string& words) const {
    return shell.run(program("seedbed") + " " + words);
  }
  std::string exported(const std::string& words) const {
    const Ran ran = seedbed("export " + words);
    EXPECT_EQ(ran.code, 0) << ran.err;
    return ran.out;
  }
  std::set<std::string> tracks(const std::string& words) const {
    const PerfettoView view = read_perfetto(exported(words + " --to perfetto"));
    std::set<std::string> names;
    for (const auto* items : {&view.instants, &view.slices}) {
      for (const PerfettoItem& item : *items) names.insert(item.track);
    }
    return names;
  }

  static constexpr const char* kBug = "raft.b01-commit-old-term";
  Shell shell;
};

TEST_F(ExportCommand, ALongFailingRunIsCutToThePastOfItsFailure) {
  const Ran ran = seedbed(std::string("export --to mermaid ") + kBug);
  EXPECT_TRUE(some_line_has({ran.err}, "outside the causal past of event"));
  const std::vector<std::string> statements = read_mermaid(ran.out);
  EXPECT_TRUE(some_line_has({statements.front()}, "violation of CommitTermRule"));
  EXPECT_TRUE(some_line_has({statements.front()}, "beyond the limit of 100"));
  EXPECT_TRUE(some_line_has(statements, "CRASH"));
  EXPECT_TRUE(some_line_has({statements.back()}, "FAILURE: as leader of term"));
  EXPECT_TRUE(some_line_has({read_shiviz(exported(std::string("--to shiviz ") + kBug)).back().text},
                            "FAILURE: as leader of term"));
}

TEST_F(ExportCommand, AReproducerGivesTheSameAsItsTrace) {
  seedbed(std::string("replay --trace t.trace ") + kBug);
  for (const std::string format : {"perfetto", "jepsen-edn"})
    EXPECT_TRUE(exported("t.trace --to " + format) == exported(kBug + (" --to " + format)))
        << format;
  const std::set<std::string> names = tracks("t.trace");
  for (const char* name : {"n1/role", "n1/state", "n1/disk", "world/faults", "c8/operations"})
    EXPECT_TRUE(names.contains(name)) << name;
}

TEST_F(ExportCommand, ComponentsHaveTracksOfTheirOwn) {
  seedbed("run components/two_groups --seed 1 --trace t.trace");
  EXPECT_TRUE(tracks("t.trace --until 1s").contains("n1/left: messages"));
  EXPECT_TRUE(some_line_has(read_mermaid(exported("t.trace --to mermaid")), "right:"));
}

TEST_F(ExportCommand, WhatProgramsSayStaysText) {
  shell.run("cp " + repository() + "/nodes/python/seedbed.py .");
  shell.write("node.py", R"(from seedbed import Node
node = Node()
@node.on_turn
def turn(turn):
    node.send("n1", {"type": "<i>;#\n"})
    node.invoke("f;", "%%").ok()
    node.always(False, "<b>")
node.run()
)");
  shell.write("s.textproto",
              "command: 'python3 -S node.py' role { name: 'store' } "
              "role { name: 'user' client: true } workload { operations: 1 }");
  seedbed("run s.textproto --seed 1 --trace t.trace");
  const std::vector<std::string> statements = read_mermaid(exported("t.trace --to mermaid"));
  for (const char* part : {" s <i>;#", " s f;(", "FAILURE: fails `<b>`"})
    EXPECT_TRUE(some_line_has(statements, part));
  EXPECT_FALSE(read_shiviz(exported("t.trace --to shiviz")).empty());
  EXPECT_TRUE(tracks("t.trace").contains("c2/operations"));
}

TEST_F(ExportCommand, ATraceThatIsCutOffGivesItsBeginning) {
  seedbed(std::string("replay --trace t.trace ") + kBug);
  shell.run("head -c $(($(wc -c <t.trace) / 2)) t.trace >cut.trace");
  const std::string heading = read_mermaid(exported("cut.trace --to mermaid")).front();
  EXPECT_TRUE(some_line_has({heading}, "the end of the run, which the trace lacks"));
  EXPECT_FALSE(some_line_has({heading}, "violation"));
}

TEST_F(ExportCommand, RefusesWhatItCannotDo) {
  seedbed("run raft/calm --seed 1 --set workload.operations=5 --trace t.trace");
  seedbed("export t.trace --to jepsen-edn --out h.edn");
  const auto error = [&](const std::string& words, const std::string& part) {
    const Ran ran = seedbed("export " + words);
    EXPECT_EQ(ran.code, 4) << words;
    return is_one_error(ran.err, part);
  };
  EXPECT_TRUE(error("h.edn --to shiviz", "needs a trace or a reproducer"));
  EXPECT_TRUE(error("t.trace --to shivis", "perfetto, shiviz, mermaid"));
  EXPECT_TRUE(error("t.trace --to shiviz --past-of failure", "the run passes"));
  EXPECT_TRUE(error("t.trace --to shiviz --past-of 99999999", "there is no such event"));
  EXPECT_TRUE(error("t.trace --to shiviz --from 900s", "no event is left"));
  EXPECT_TRUE(error("t.trace --to shiviz --from 2s --until 1s", "earlier than --from"));
  EXPECT_TRUE(error("t.trace --to shiviz --key k1", "are for histories"));
  EXPECT_TRUE(error("t.trace --to jepsen-edn --from 1s", "writes a whole history"));
}

}  // namespace
}  // namespace seedbed
