// Compares the isolation checker with brute force: all commit orders of many small histories.
#include "sim/check/isolation/isolation.h"

#include <gtest/gtest.h>

#include "sim/check/isolation/proof/isolation_certificate.h"
#include "sim/check/isolation/proof/legal_reads.h"
#include "sim/check/isolation/written_again.h"
#include "tests/engine/check/how_many.h"
#include "tests/engine/check/transactions/all_orders.h"
#include "tests/engine/check/transactions/toy_store.h"

namespace seedbed {
namespace {

void compare(const SmallHistory& small, const std::array<bool, kIsolationLevels>& kept,
             uint64_t seed) {
  const IsolationVerdict verdict = judge_isolation(small.history());
  for (const LevelInfo& level : isolation_levels()) {
    const LevelStatus expected =
        kept[static_cast<size_t>(level.level)] ? LevelStatus::kKept : LevelStatus::kBroken;
    ASSERT_EQ(verdict.of(level.level), expected) << "seed " << seed << ", " << level.name << "\n"
                                                 << small.text();
    // A level has a counterexample if and only if it is broken.
    ASSERT_EQ(verdict.against(level.level) != nullptr, expected == LevelStatus::kBroken)
        << "seed " << seed << ", " << level.name << "\n"
        << small.text();
  }
}

void compare_with_all_orders(bool lists, uint64_t seeds) {
  for (uint64_t seed = 1; seed <= seeds && !::testing::Test::HasFatalFailure(); ++seed) {
    Random random(seed);
    const SmallHistory small = draw_small_history(&random, lists);
    compare(small, kept_by_some_order(small), seed);
  }
}

TEST(Isolation, JudgesListsAsAllOrdersDo) { compare_with_all_orders(true, how_many(3000)); }
TEST(Isolation, JudgesRegistersAsAllOrdersDo) { compare_with_all_orders(false, how_many(3000)); }

TEST(Isolation, FindsOutWhoseARepeatedValueWas) {
  const uint64_t seeds = how_many(1000);
  for (uint64_t seed = 1; seed <= seeds && !HasFatalFailure(); ++seed) {
    Random random(seed);
    SmallHistory small = draw_small_history(&random, false);
    small.values = 1 + int(random.below(3));
    if (const auto kept = kept_by_some_source(small)) compare(small, *kept, seed);
  }
}

// A certificate agrees with the verdict, survives a round trip through text, and verifies.
void prove_again(const History& history, const IsolationVerdict& verdict, const LevelInfo& level,
                 const IsolationCertificate& certificate) {
  const std::string text = to_text(certificate);
  const IsolationCertificate again = parse_isolation_certificate(text, "it");
  EXPECT_EQ(to_text(again), text);
  EXPECT_EQ(again.kept, verdict.of(level.level) == LevelStatus::kKept);
  const Verification result = verify(again, history);
  EXPECT_EQ(result.status, VerifyStatus::kTrue) << result.why << "\n" << text;
}

// Verifies the certificates of every level.
void prove_all_again(bool lists, uint64_t seeds) {
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    Random random(seed);
    const SmallHistory small = draw_small_history(&random, lists);
    const History history = small.history();
    const IsolationVerdict verdict = judge_isolation(history);
    for (const LevelInfo& level : isolation_levels()) {
      const auto certificate = prove_isolation(history, level.level);
      ASSERT_TRUE(certificate) << "seed " << seed << ", " << level.name;
      prove_again(history, verdict, level, *certificate);
      ASSERT_FALSE(::testing::Test::HasFailure()) << "seed " << seed << "\n" << small.text();
    }
  }
}

TEST(IsolationCertificates, AreProvenAgainOfLists) { prove_all_again(true, 300); }
TEST(IsolationCertificates, AreProvenAgainOfRegisters) { prove_all_again(false, 300); }

// With repeated values, refuting every order may need a case split.
TEST(IsolationCertificates, AreProvenAgainCaseByCase) {
  uint64_t with_cases = 0;
  for (uint64_t seed = 1; seed <= 12000; ++seed) {
    Random random(seed);
    SmallHistory small = draw_small_history(&random, false);
    small.values = 1 + int(random.below(3));
    const History history = small.history();
    const LevelInfo& level = info_of(IsolationLevel::kSerializable);
    const IsolationVerdict verdict = judge_isolation(history, {.only = level.level});
    const auto certificate = prove_isolation(history, level.level);
    ASSERT_TRUE(certificate) << "seed " << seed;
    prove_again(history, verdict, level, *certificate);
    ASSERT_FALSE(HasFailure()) << "seed " << seed << "\n" << small.text();
    const auto is_case = [](const ProofStep& step) { return step.kind >= ProofStep::Kind::kCase; };
    if (std::none_of(certificate->steps.begin(), certificate->steps.end(), is_case)) continue;
    ++with_cases;
    // The proof fails without the cycle that closes a case.
    for (size_t i = 0; i < certificate->steps.size(); ++i) {
      if (!certificate->steps[i].is_circle()) continue;
      IsolationCertificate less = *certificate;
      less.steps.erase(less.steps.begin() + long(i));
      EXPECT_EQ(verify(less, history).status, VerifyStatus::kRefused) << "seed " << seed;
    }
  }
  EXPECT_GE(with_cases, 3u);
}

// A certificate that claims the opposite or is incomplete is rejected.
TEST(IsolationCertificates, AreRefusedIfAnythingIsWrong) {
  uint64_t refused = 0;
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    Random random(seed);
    const History history = draw_small_history(&random, seed % 2 == 0).history();
    const auto level = static_cast<IsolationLevel>(random.below(kIsolationLevels));
    IsolationCertificate certificate = *prove_isolation(history, level);
    if (certificate.kept && certificate.order.size() > 1) {
      certificate.order.erase(certificate.order.begin() +
                              static_cast<long>(random.below(certificate.order.size())));
    } else if (!certificate.steps.empty()) {
      std::vector<ProvenEdge>& circle = certificate.steps.back().circle;
      circle.erase(circle.begin() + static_cast<long>(random.below(circle.size())));
    } else {
      continue;
    }
    EXPECT_EQ(verify(certificate, history).status, VerifyStatus::kRefused) << seed;
    ++refused;
  }
  EXPECT_GT(refused, 150u);
}

// Stored certificates have such orders.
TEST(IsolationCertificates, MayPutTheBeginningLastAtReadUncommitted) {
  HistoryParts parts =
      toy_history({.lists = false, .transactions = 10, .keys = 1, .values = 1}).parts();
  parts.convention.initial = "0";
  const std::optional<History> history = with_beginning(History(std::move(parts)));
  ASSERT_TRUE(history);
  IsolationCertificate certificate = *prove_isolation(*history, IsolationLevel::kReadUncommitted);
  const uint64_t beginning = history->entries().front().id;
  std::erase_if(certificate.order, [&](const auto& moment) { return moment.id == beginning; });
  certificate.order.push_back({.id = beginning});
  EXPECT_EQ(verify(certificate, *history).status, VerifyStatus::kTrue);
}

// --- What would have been legal ---

// With the suggested read, the transactions of the cycle satisfy the level.
TEST(LegalReads, MendTheAnomaly) {
  HistoryParts parts;
  const auto id = [&](std::string_view text) { return parts.values.intern(text); };
  const ValueId x = id("x"), y = id("y"), one = id("1"), two = id("2");
  const auto add = [&](std::initializer_list<Step> steps) {
    Entry entry{.id = parts.entries.size() + 1, .client = NodeId{uint32_t(parts.entries.size())}};
    entry.operation.function = kTransaction;
    entry.response = Response::transaction({});
    entry.invoked = EventIndex{parts.entries.size()};
    entry.returned = EventIndex{10 + parts.entries.size()};
    entry.steps = {uint32_t(parts.steps.size()), uint32_t(steps.size())};
    parts.steps.insert(parts.steps.end(), steps);
    parts.entries.push_back(entry);
  };
  add({{.kind = StepKind::kRead, .found = Found::kNothing, .key = x},
       {.kind = StepKind::kWrite, .key = y, .value = one}});
  add({{.kind = StepKind::kRead, .found = Found::kNothing, .key = y},
       {.kind = StepKind::kWrite, .key = x, .value = two}});
  const History history(std::move(parts));
  const IsolationVerdict verdict = judge_isolation(history);
  ASSERT_EQ(verdict.anomalies.size(), 1u);
  EXPECT_EQ(legal_reads(history, verdict.anomalies[0]),
            (std::vector<std::string>{"T1 could have read x=2", "T2 could have read y=1"}));
}

// --- Stores that keep a level, and no stronger one ---

struct StoreCase {
  Strength strength{};
  bool lists = false;
  IsolationLevel keeps{};
  IsolationLevel breaks{};
};

TEST(Isolation, TellsStoresApart) {
  using Level = IsolationLevel;
  for (const StoreCase& one :
       {StoreCase{Strength::kSnapshot, true, Level::kStrongSnapshot, Level::kSerializable},
        StoreCase{Strength::kSnapshot, false, Level::kStrongSnapshot, Level::kStrictSerializable},
        StoreCase{Strength::kPrefix, false, Level::kStrongSessionPrefix, Level::kSnapshot},
        StoreCase{Strength::kReadCommitted, false, Level::kMonotonicAtomicView,
                  Level::kReadAtomic}}) {
    for (uint64_t seed = 1; seed <= 5; ++seed) {
      const History history = toy_history({.strength = one.strength,
                                           .lists = one.lists,
                                           .transactions = 400,
                                           .keys = 6,
                                           .seed = seed});
      const IsolationVerdict verdict = judge_isolation(history);
      EXPECT_EQ(verdict.of(one.keeps), LevelStatus::kKept) << to_string(one.keeps) << seed;
      EXPECT_EQ(verdict.of(one.breaks), LevelStatus::kBroken) << to_string(one.breaks) << seed;
    }
  }
}

TEST(Isolation, AcceptsWhatASerialStoreDoes) {
  for (const bool lists : {true, false}) {
    const History history =
        toy_history({.lists = lists, .transactions = 3000, .keys = 20, .appends_per_key = 50});
    EXPECT_EQ(judge_isolation(history).of(IsolationLevel::kStrictSerializable), LevelStatus::kKept);
  }
}

TEST(Isolation, DefaultBoundGrowsWithTheHistory) {
  HistoryParts parts;
  EXPECT_EQ(default_isolation_steps(History(parts)), IsolationOptions().max_steps);
  parts.steps.resize(2'500'000);
  EXPECT_GT(default_isolation_steps(History(parts)), 3 * IsolationOptions().max_steps);
}

TEST(Isolation, CountsThePairsThatWereOpenWhenTheBoundEnded) {
  HistoryParts parts = toy_history({.lists = false, .transactions = 40'000}).parts();
  // All return late, so that the order of the returns is a bad first guess.
  Random random(1);
  for (Entry& entry : parts.entries) {
    entry.returned = EventIndex{number(entry.returned) + random.below(20)};
  }
  const IsolationVerdict verdict = judge_isolation(
      History(std::move(parts)), {.only = IsolationLevel::kStrictSerializable, .max_steps = 10});
  ASSERT_EQ(verdict.of(IsolationLevel::kStrictSerializable), LevelStatus::kUndecided);
  const size_t count = verdict.why_undecided.find("at least ");
  ASSERT_NE(count, std::string::npos) << verdict.why_undecided;
  EXPECT_GT(std::stoul(verdict.why_undecided.substr(count + 9)), 1000u);
}

TEST(IsolationLevels, ImplyEachOther) {
  using Level = IsolationLevel;
  EXPECT_TRUE(implies(Level::kStrictSerializable, Level::kCausal));
  EXPECT_TRUE(implies(Level::kStrongSessionPrefix, Level::kCausal));
  EXPECT_FALSE(implies(Level::kSerializable, Level::kCausal));
  EXPECT_FALSE(implies(Level::kSnapshot, Level::kStrongSessionReadCommitted));
  EXPECT_EQ(find_level("PL-SI")->level, Level::kSnapshot);
  EXPECT_EQ(find_level("Repeatable-Read")->level, Level::kSerializable);
  EXPECT_EQ(find_level("read"), nullptr);
}

}  // namespace
}  // namespace seedbed
