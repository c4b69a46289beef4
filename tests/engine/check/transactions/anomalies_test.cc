// Each anomaly has a history with it, one without it, and a checker defect that the
// first reveals. Each level has a checker defect that small histories reveal.
#include <gtest/gtest.h>

#include <sstream>

#include "sim/check/isolation/isolation.h"
#include "sim/check/isolation/proof/isolation_certificate.h"
#include "tests/engine/check/transactions/all_orders.h"
#include "tests/parameter_name.h"

namespace seedbed {
namespace {

// "w x 1, r x 1 | a y 1, r y 1+2 | failed w x 2": transactions that all run at the same time. `r`
// reads a register, or a list with its elements; `-` is nothing.
History history_of(const std::string& text) {
  HistoryParts parts;
  std::istringstream transactions(text);
  for (std::string transaction; std::getline(transactions, transaction, '|');) {
    Entry entry{.id = parts.entries.size() + 1, .client = NodeId{uint32_t(parts.entries.size())}};
    entry.operation.function = kTransaction;
    entry.invoked = EventIndex{parts.entries.size()};
    entry.returned = EventIndex{100 + parts.entries.size()};
    const size_t failed = transaction.find("failed ");
    if (failed != std::string::npos) transaction.erase(failed, 7);
    entry.response = failed == std::string::npos ? Response::transaction({}) : Response::fail("no");
    entry.steps.first = uint32_t(parts.steps.size());
    std::istringstream steps(transaction);
    for (std::string one; std::getline(steps, one, ',');) {
      std::istringstream words(one);
      std::string what, key, value;
      words >> what >> key >> value;
      Step step{.key = parts.values.intern(key)};
      if (what != "r") {
        step.kind = what == "w" ? StepKind::kWrite : StepKind::kAppend;
        step.value = parts.values.intern(value);
      } else if (value == "-") {
        step.found = Found::kNothing;
      } else if (text.find("a x") == std::string::npos) {
        step.found = Found::kValue;
        step.value = parts.values.intern(value);
      } else {
        step.found = Found::kCollection;
        step.elements.first = uint32_t(parts.elements.size());
        std::istringstream elements(value);
        for (std::string element; std::getline(elements, element, '+'); ++step.elements.count) {
          parts.elements.push_back(parts.values.intern(element));
        }
      }
      parts.steps.push_back(step);
      ++entry.steps.count;
    }
    parts.entries.push_back(std::move(entry));
  }
  return History(std::move(parts));
}

struct AnomalyCase {
  AnomalyKind kind{};
  std::string_view bad;
  std::string_view good;
};

constexpr AnomalyCase kAnomalies[] = {
    {AnomalyKind::kThinAirRead, "r x 1", "w x 1 | r x 1"},
    {AnomalyKind::kDuplicateElements, "a x 1 | r x 1+1", "a x 1 | r x 1"},
    {AnomalyKind::kAbortedRead, "failed w x 1 | r x 1", "failed w x 1 | r x -"},
    {AnomalyKind::kIntermediateRead, "w x 1, w x 2 | r x 1", "w x 1, w x 2 | r x 2"},
    {AnomalyKind::kFutureRead, "r x 1, w x 1", "r x -, w x 1"},
    {AnomalyKind::kIncompatibleOrder, "a x 1 | a x 2 | r x 1+2 | r x 2+1",
     "a x 1 | a x 2 | r x 1+2 | r x 1"},
    {AnomalyKind::kDirtyUpdate, "failed a x 1 | a x 2 | r x 1+2", "failed a x 1 | a x 2 | r x 2"},
    {AnomalyKind::kOwnWriteMissed, "w x 1, r x -", "w x 1, r x 1"},
    {AnomalyKind::kInternal, "w x 1 | r x -, r x 1", "w x 1 | r x 1, r x 1"},
    {AnomalyKind::kLostUpdate, "r x -, w x 1 | r x -, w x 2", "r x -, w x 1 | r x 1, w x 2"},
    {AnomalyKind::kWriteCircle, "a x 1, a y 1 | a x 2, a y 2 | r x 1+2, r y 2+1",
     "a x 1, a y 1 | a x 2, a y 2 | r x 1+2, r y 1+2"},
    {AnomalyKind::kReadCircle, "w x 1, r y 1 | w y 1, r x 1", "w x 1, r y - | w y 1, r x 1"},
    {AnomalyKind::kSingleAnti, "w x 1, w y 1 | r x 1, r y -", "w x 1, w y 1 | r x 1, r y 1"},
    {AnomalyKind::kNonadjacentAnti, "w x 1 | w y 1 | r x 1, r y - | r x -, r y 1",
     "w x 1 | w y 1 | r x 1, r y - | r x 1, r y 1"},
    {AnomalyKind::kAdjacentAnti, "r x -, w y 1 | r y -, w x 1", "r x -, w y 1 | r y 1, w x 1"},
};

const ShownAnomaly* find(const IsolationVerdict& verdict, AnomalyKind kind) {
  for (const ShownAnomaly& anomaly : verdict.anomalies) {
    if (anomaly.kind == kind) return &anomaly;
  }
  return nullptr;
}

class EachAnomaly : public ::testing::TestWithParam<AnomalyCase> {};

TEST_P(EachAnomaly, IsFoundWhereItIs) {
  const AnomalyCase& param = GetParam();
  const IsolationVerdict bad = judge_isolation(history_of(std::string(param.bad)));
  const ShownAnomaly* const found = find(bad, param.kind);
  ASSERT_NE(found, nullptr) << param.bad;
  EXPECT_EQ(found->name, info_of(param.kind).name);
  EXPECT_TRUE(implies(info_of(param.kind).refutes, found->refutes));
  const IsolationVerdict good = judge_isolation(history_of(std::string(param.good)));
  EXPECT_TRUE(good.anomalies.empty()) << param.good;
  EXPECT_EQ(good.of(IsolationLevel::kStrictSerializable), LevelStatus::kKept);
}

// A checker that misses the anomaly accepts the level.
TEST_P(EachAnomaly, IsNotFoundByAJudgeWhoIsBlindToIt) {
  const AnomalyCase& param = GetParam();
  IsolationOptions options;
  if (param.kind < AnomalyKind::kWriteCircle) {
    options.defect.blind_to = param.kind;
  } else {
    options.defect.forgets = param.kind == AnomalyKind::kWriteCircle  ? EdgeKind::kWrite
                             : param.kind == AnomalyKind::kReadCircle ? EdgeKind::kRead
                                                                      : EdgeKind::kAnti;
  }
  const History history = history_of(std::string(param.bad));
  EXPECT_EQ(find(judge_isolation(history, options), param.kind), nullptr) << param.bad;
}

INSTANTIATE_TEST_SUITE_P(Isolation, EachAnomaly, ::testing::ValuesIn(kAnomalies),
                         [](const auto& info) {
                           return parameter_name(info_of(info.param.kind).gloss);
                         });

// --- The commit order that the store reports ---

TEST(StoredOrder, TellsWhichWriteWasLast) {
  HistoryParts parts = history_of("w x 1 | w x 2 | r x 1").parts();
  parts.entries[2].invoked = EventIndex{200};
  parts.entries[2].returned = EventIndex{201};
  EXPECT_TRUE(judge_isolation(History(parts)).anomalies.empty());
  parts.entries[0].version = 7;
  parts.entries[1].version = 9;
  const History history(parts);
  const IsolationVerdict verdict = judge_isolation(history);
  ASSERT_EQ(verdict.anomalies.size(), 1u);
  EXPECT_EQ(verdict.anomalies[0].sentence,
            "T1 read x=1 before T2 wrote 2; T2 had returned before T1 began");
  for (const IsolationLevel level :
       {IsolationLevel::kStrictSerializable, IsolationLevel::kSerializable}) {
    const auto certificate = prove_isolation(history, level);
    ASSERT_TRUE(certificate);
    EXPECT_EQ(certificate->kept, level == IsolationLevel::kSerializable);
    EXPECT_EQ(verify(*certificate, history).status, VerifyStatus::kTrue);
  }
  parts.entries[0].version = 9;
  parts.entries[1].version = 7;
  EXPECT_TRUE(judge_isolation(History(parts)).anomalies.empty());
}

// Whether a checker with `defect` disagrees with brute force about `level`.
bool is_noticed(const IsolationDefect& defect, const LevelInfo& level) {
  for (uint64_t seed = 1; seed <= 3000; ++seed) {
    for (const bool lists : {false, true}) {
      Random random(seed);
      const SmallHistory small = draw_small_history(&random, lists);
      const IsolationVerdict verdict =
          judge_isolation(small.history(), {.only = level.level, .defect = defect});
      const bool said = verdict.of(level.level) == LevelStatus::kKept;
      if (said != kept_by_some_order(small)[static_cast<size_t>(level.level)]) return true;
    }
  }
  return false;
}

TEST(EachLevel, IsToldFromThoseBesideIt) {
  for (const LevelInfo& level : isolation_levels()) {
    for (const LevelInfo& other : isolation_levels()) {
      const int apart = static_cast<int>(level.strength) - static_cast<int>(other.strength);
      if (level.along != other.along || std::abs(apart) != 1) continue;
      EXPECT_TRUE(is_noticed({.level = level.level, .taken_for = other.strength}, level))
          << level.name << " taken for " << other.name;
    }
  }
}

TEST(EachLevel, RestsOnSessionsAndTime) {
  for (const LevelInfo& level : isolation_levels()) {
    if (level.along == Along::kNothing) continue;
    const EdgeKind kind = level.along == Along::kTime ? EdgeKind::kTime : EdgeKind::kSession;
    EXPECT_TRUE(is_noticed({.forgets = kind}, level)) << level.name;
  }
}

}  // namespace
}  // namespace seedbed
