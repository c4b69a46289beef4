// Each anomaly that can be named has a history that is free of it, one that shows it, and a bug in
// the store that makes it in an ordinary scenario.
#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/isolation/mutants.h"
#include "tests/engine/check/script.h"
#include "tests/systems/isolation/planted.h"

namespace seedbed::isolation {
namespace {

using Steps = std::vector<TransactionStep>;
using List = std::vector<std::string>;

TransactionStep write(std::string key, std::string value) {
  return TransactionStep::write(std::move(key), std::move(value));
}
TransactionStep read(std::string key, std::optional<std::string> found) {
  TransactionStep step = TransactionStep::read(std::move(key));
  step.found_value = std::move(found);
  return step;
}
TransactionStep append(std::string key, std::string value) {
  return TransactionStep::append(std::move(key), std::move(value));
}
TransactionStep list(std::string key, List found) {
  TransactionStep step = TransactionStep::read_list(std::move(key));
  step.found_list = std::move(found);
  return step;
}

constexpr std::nullopt_t kNone = std::nullopt;

struct Row {
  AnomalyKind kind{};
  std::vector<Steps> good;
  std::vector<Steps> bad;
  PlantedRun planted;
  // In both histories the first transaction was aborted.
  bool aborts = false;
};

// All transactions are concurrent.
History history_of(const std::vector<Steps>& transactions, bool aborts) {
  Script script;
  uint32_t client = 0;
  for (const Steps& steps : transactions) {
    Steps asked = steps;
    for (TransactionStep& step : asked) {
      step.found_value.reset();
      step.found_list.reset();
    }
    const bool aborted = aborts && client == 0;
    script.operation(++client, Operation::transaction(std::move(asked)),
                     aborted ? Response::fail("aborted") : Response::transaction(steps), 0, 100);
  }
  return script.history();
}

// Anomalies that are visible in a read and its transaction alone.
std::vector<Row> rows_of_reads() {
  using Kind = AnomalyKind;
  return {
      {Kind::kThinAirRead,
       {{write("x", "1")}, {read("x", "1")}},
       {{write("y", "1")}, {read("x", "1")}},
       {"isolation.sorted-answers", "isolation/impatient", 1}},
      {Kind::kDuplicateElements,
       {{append("x", "1")}, {list("x", {"1"})}},
       {{append("x", "1")}, {list("x", {"1", "1"})}},
       {"isolation.b03-pays-again", "isolation/disks", 1}},
      {Kind::kAbortedRead,
       {{write("x", "1")}, {read("x", kNone)}},
       {{write("x", "1")}, {read("x", "1")}},
       {"isolation.autocommit", "isolation/impatient", 1},
       true},
      {Kind::kIntermediateRead,
       {{write("x", "1"), write("x", "2")}, {read("x", "2")}},
       {{write("x", "1"), write("x", "2")}, {read("x", "1")}},
       {"isolation.two-batches", "isolation/impatient", 1}},
      {Kind::kFutureRead,
       {{read("x", kNone), write("x", "1")}},
       {{read("x", "1"), write("x", "1")}},
       {"isolation.autocommit", "isolation/registers", 8}},
      {Kind::kIncompatibleOrder,
       {{append("x", "1")}, {append("x", "2")}, {list("x", {"1"})}, {list("x", {"1", "2"})}},
       {{append("x", "1")}, {append("x", "2")}, {list("x", {"1"})}, {list("x", {"2"})}},
       {"isolation.last-wins", "isolation/skew", 1}},
      {Kind::kDirtyUpdate,
       {{append("x", "1")}, {append("x", "2")}, {list("x", {"2"})}},
       {{append("x", "1")}, {append("x", "2")}, {list("x", {"1", "2"})}},
       {"isolation.autocommit", "isolation/hasty", 1},
       true},
      {Kind::kOwnWriteMissed,
       {{write("x", "1"), read("x", "1")}},
       {{write("x", "1"), read("x", kNone)}},
       {"isolation.misses-own-writes", "isolation/slow_disk", 1}},
      {Kind::kInternal,
       {{write("x", "1")}, {read("x", "1"), read("x", "1")}},
       {{write("x", "1")}, {read("x", kNone), read("x", "1")}},
       {"isolation.snapshot-for-each-read", "isolation/slow_disk", 2}},
      {Kind::kLostUpdate,
       {{write("x", "1")}, {read("x", "1"), write("x", "2")}, {read("x", "2"), write("x", "3")}},
       {{write("x", "1")}, {read("x", "1"), write("x", "2")}, {read("x", "1"), write("x", "3")}},
       {"isolation.last-wins", "isolation/slow_disk", 4}},
  };
}

// Anomalies that only a dependency cycle shows.
std::vector<Row> rows_of_circles() {
  using Kind = AnomalyKind;
  return {
      {Kind::kWriteCircle,
       {{append("x", "1"), append("y", "1")},
        {append("x", "2"), append("y", "2")},
        {list("x", {"1", "2"}), list("y", {"1", "2"})}},
       {{append("x", "1"), append("y", "1")},
        {append("x", "2"), append("y", "2")},
        {list("x", {"1", "2"}), list("y", {"2", "1"})}},
       {"isolation.autocommit", "isolation/skew", 1}},
      {Kind::kReadCircle,
       {{write("x", "1"), read("y", kNone)}, {write("y", "1"), read("x", "1")}},
       {{write("x", "1"), read("y", "1")}, {write("y", "1"), read("x", "1")}},
       {"isolation.autocommit", "isolation/impatient", 4}},
      {Kind::kSingleAnti,
       {{write("x", "1"), write("y", "1")}, {read("x", "1"), read("y", "1")}},
       {{write("x", "1"), write("y", "1")}, {read("x", "1"), read("y", kNone)}},
       {"isolation.seen-by-halves", "isolation/slow_disk", 1}},
      {Kind::kNonadjacentAnti,
       {{write("x", "1")},
        {write("y", "1")},
        {read("x", "1"), read("y", kNone)},
        {read("x", "1"), read("y", "1")}},
       {{write("x", "1")},
        {write("y", "1")},
        {read("x", "1"), read("y", kNone)},
        {read("x", kNone), read("y", "1")}},
       {"isolation.two-workers", "isolation/slow_disk", 2}},
      {Kind::kAdjacentAnti,
       {{read("x", kNone), write("y", "1")}, {read("y", "1"), write("x", "1")}},
       {{read("x", kNone), write("y", "1")}, {read("y", kNone), write("x", "1")}},
       {"isolation.ch14-write-skew", "isolation/hasty", 1}},
      {Kind::kUnorderable,
       {{write("x", "1"), write("y", "1")},
        {write("x", "2"), write("y", "2")},
        {read("x", "2"), read("y", "2")}},
       {{write("x", "1"), write("y", "1")},
        {write("x", "2"), write("y", "2")},
        {read("x", "1"), read("y", "2")}},
       {"isolation.seen-by-halves", "isolation/slow_disk", 4}},
  };
}

std::vector<Row> rows() {
  std::vector<Row> rows = rows_of_reads();
  for (Row& row : rows_of_circles()) rows.push_back(std::move(row));
  return rows;
}

bool shows(const IsolationVerdict& verdict, AnomalyKind kind) {
  return std::any_of(verdict.anomalies.begin(), verdict.anomalies.end(),
                     [&](const ShownAnomaly& anomaly) { return anomaly.kind == kind; });
}

TEST(Anomalies, AreAllInTheTable) {
  const std::vector<Row> table = rows();
  ASSERT_EQ(table.size(), kAnomalyKinds);
  for (size_t i = 0; i < table.size(); ++i) EXPECT_EQ(static_cast<size_t>(table[i].kind), i);
}

TEST(Anomalies, AreInTheBadHistoryAndNotInTheGoodOne) {
  for (const Row& row : rows()) {
    const std::string_view name = info_of(row.kind).name;
    const IsolationVerdict good = judge_isolation(history_of(row.good, row.aborts));
    EXPECT_EQ(good.of(IsolationLevel::kStrictSerializable), LevelStatus::kKept) << name;
    const IsolationVerdict bad = judge_isolation(history_of(row.bad, row.aborts));
    EXPECT_TRUE(shows(bad, row.kind)) << name;
    EXPECT_EQ(bad.of(info_of(row.kind).refutes), LevelStatus::kBroken) << name;
  }
}

// Clients see each anomaly at the store's promised level, which holds without the bug.
TEST(PlantedAnomalies, AreMadeByABugInTheStore) {
  for (const Row& row : rows()) {
    const std::string_view name = info_of(row.kind).name;
    const PlantedResult with = run_planted(row.planted);
    EXPECT_EQ(with.check.status, CheckStatus::kViolation) << name;
    EXPECT_TRUE(shows(with.transactions, row.kind)) << name << ": " << with.check.message;
    PlantedRun sound = row.planted;
    sound.mutant = {};
    EXPECT_NE(run_planted(sound).check.status, CheckStatus::kViolation) << name;
  }
}

// The check reports the most severe anomaly that it looks for.
TEST(PlantedAnomalies, AreWhatTheCheckCallsThem) {
  for (const MutantInfo& info : mutants()) {
    if (info.anomaly.empty()) continue;
    const std::vector<Row> table = rows();
    const auto row = std::find_if(table.begin(), table.end(), [&](const Row& one) {
      return one.planted.mutant == info.name && info.anomaly.starts_with(info_of(one.kind).name);
    });
    ASSERT_NE(row, table.end()) << info.name;
    const std::string message = run_planted(row->planted).check.message;
    EXPECT_TRUE(message.starts_with(info.anomaly)) << info.name << ": " << message;
  }
}

}  // namespace
}  // namespace seedbed::isolation
