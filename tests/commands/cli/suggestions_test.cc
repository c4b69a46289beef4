// Every command that a report suggests is run verbatim, and must do what the line above
// it says. Only long commands get extra options, which bound their time.
#include <gtest/gtest.h>

#include <filesystem>
#include <ostream>
#include <sstream>

#include "tests/budget/processor_time.h"
#include "tests/places/places.h"
#include "tests/shell/shell.h"

namespace seedbed {
namespace {

struct Suggested {
  std::string why;
  std::string command;
};

// The commands after `next:`, `reproduce:` and `why:`, and the hints of `list`.
std::vector<Suggested> suggested_by(const std::string& report) {
  std::vector<Suggested> found;
  std::string why;
  std::istringstream lines(report);
  for (std::string line; std::getline(lines, line);) {
    for (const std::string label : {"next:", "reproduce:", "why:"}) {
      if (const size_t at = line.find(label); at == 2) line = line.substr(at + label.size());
    }
    line.erase(0, line.find_first_not_of(' '));
    if (line.starts_with("# ")) why = line.substr(2);
    if (!line.starts_with(program("seedbed") + ' ')) continue;
    const size_t comment = line.find("  # ");
    if (comment != std::string::npos) why = line.substr(comment + 4);
    found.push_back({why, line.substr(0, comment)});
  }
  return found;
}

// Runs the suggested commands in order, in the folder in which the report was made.
void expect_all_work(const Shell& shell, const Ran& report) {
  const std::vector<Suggested> all = suggested_by(report.out);
  ASSERT_GE(all.size(), 2u) << report.out;
  for (const Suggested& one : all) {
    const std::string& command = one.command;
    SCOPED_TRACE(one.why + "\n" + command);
    const auto is = [&](const std::string& verb) {
      return command.starts_with(program("seedbed") + ' ' + verb + ' ');
    };
    std::string limits;
    if (is("hunt")) limits = " --time 1ms --workers 1 --store none";
    if (is("shrink") || is("explain")) limits = " --time 1ms";
    const Ran ran = shell.run(command + limits);
    EXPECT_EQ(ran.err.find("error"), std::string::npos) << ran.err;
    EXPECT_NE(ran.out, "");
    if (is("run")) {
      EXPECT_EQ(ran.code, report.code);
      EXPECT_EQ(ran.out.substr(0, ran.out.find('\n')), report.out.substr(0, report.out.find('\n')));
    } else if (is("replay")) {
      EXPECT_EQ(ran.code, 1) << "the planted bug shows: " << ran.out;
    } else if (is("hunt")) {
      EXPECT_TRUE(ran.code == 0 || ran.code == 1 || ran.code == 7) << ran.code << ran.out;
    } else {
      EXPECT_EQ(ran.code, 0) << ran.out;
    }
  }
}

// The one suggestion of a failure's report prints the details, which have the others.
Ran with_details(const Shell& shell, const Ran& report) {
  const std::vector<Suggested> all = suggested_by(report.out);
  if (all.size() != 1) return report;
  EXPECT_TRUE(all.front().command.ends_with(" --details")) << report.out;
  const Ran details = shell.run(all.front().command);
  EXPECT_EQ(details.code, report.code);
  return details;
}

struct Example {
  std::string protocol;
  std::string good;    // a scenario that passes
  std::string broken;  // one in which the planted bug shows with seed 1
  std::string mutant;
};

void PrintTo(const Example& example, std::ostream* out) { *out << example.protocol; }

class Suggestions : public testing::TestWithParam<Example> {
 protected:
  void SetUp() override { RecordProperty(kCountsFor, GetParam().protocol); }
  Shell shell;
};

TEST_P(Suggestions, AfterAPassWork) {
  const Ran ran = shell.run(program("seedbed") + " run " + GetParam().good + " --seed 42");
  EXPECT_EQ(ran.code, 0) << ran.out;
  expect_all_work(shell, with_details(shell, ran));
}

TEST_P(Suggestions, AfterAViolationMakeItSmallAndReadable) {
  const Example& example = GetParam();
  const Ran ran = shell.run(program("seedbed") + " run " + example.broken + " --seed 1 --mutant " +
                            example.mutant);
  EXPECT_EQ(ran.code, 1) << ran.out;
  expect_all_work(shell, with_details(shell, ran));
  EXPECT_TRUE(std::filesystem::exists(shell.path("small.repro")));
  EXPECT_TRUE(std::filesystem::exists(shell.path("run.seedtrace")));
}

INSTANTIATE_TEST_SUITE_P(
    Of, Suggestions,
    testing::Values(
        Example{"raft", "raft/calm", "raft/crashes", "raft.b10-vote-before-sync"},
        Example{"crdt_counter", "crdt/counter", "crdt/counter", "crdt_counter.b07-memory-only"},
        Example{"crdt", "crdt/partition", "crdt/objects", "crdt.b07-told-before-durable"},
        Example{"isolation", "isolation/skew", "isolation/crashes",
                "isolation.b08-success-before-disk"},
        Example{"outbox", "outbox/calm", "outbox/crashes", "outbox.no-sync"},
        Example{"primary_backup", "primary_backup/calm", "primary_backup/failover",
                "primary_backup.ch01-no-sync"},
        Example{"two_phase_commit", "two_phase_commit/calm", "two_phase_commit/crashes",
                "two_phase_commit.b01-prepared-in-memory"},
        Example{"saga", "saga/calm", "saga/crashes", "saga.b02-acts-before-log"},
        Example{"choreography", "choreography/calm", "choreography/crashes",
                "choreography.b02-publishes-behind-transaction"},
        Example{"calvin", "calvin/calm", "calvin/registers", "calvin.ch07-no-log"}),
    [](const auto& info) { return info.param.protocol; });

TEST(SuggestionsOf, AHuntWork) {
  const Shell shell;
  const std::string hunt = program("seedbed") + " hunt crdt/counter --store none --seeds ";
  const Ran found = shell.run(hunt + "3 --mutant crdt_counter.b07-memory-only");
  EXPECT_EQ(found.code, 1) << found.out;
  expect_all_work(shell, with_details(shell, found));
}

TEST(SuggestionsOf, TheListOfMutantsShowThem) {
  const Shell shell;
  const std::string seedbed = program("seedbed");
  const auto rows = shell.run(seedbed + " list mutants isolation.b0 --json").json();
  ASSERT_FALSE(rows.empty());
  const std::string name = rows[0]["replay"];
  EXPECT_EQ(name, rows[0]["mutant"]);
  const Ran ran = shell.run(seedbed + " replay " + name);
  EXPECT_EQ(ran.code, 1) << ran.err;
  EXPECT_NE(ran.out.find("VIOLATION"), std::string::npos) << ran.out;
}

}  // namespace
}  // namespace seedbed
