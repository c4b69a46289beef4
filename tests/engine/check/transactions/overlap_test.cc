#include "sim/check/workloads/overlap.h"

#include <gtest/gtest.h>

#include <array>
#include <memory>
#include <string>
#include <vector>

#include "sim/check/linear/linearizability_checker.h"
#include "sim/check/model/model.h"
#include "sim/check/workloads/bank.h"
#include "sim/check/workloads/lists.h"
#include "sim/check/workloads/orders.h"
#include "sim/check/workloads/serializability.h"
#include "sim/core/hash.h"
#include "sim/core/random.h"
#include "sim/history/orders.h"
#include "tests/engine/check/script.h"

namespace seedbed {
namespace {

constexpr int64_t kRead = 100;  // when the accounts are read, in ms

// The check's result for a run whose final read finds `account` overdrawn.
CheckResult overdrawn(Script& script, const std::string& account) {
  script.ok(9, Operation::read_all({account}),
            Response::balances_are({{.account = account, .amount = -5}}), kRead, kRead + 5);
  const auto checker = make_overlap_excused("W1", "nothing keeps them apart",
                                            std::make_unique<NoNegativeChecker>("NoNegative"));
  return script.play(*checker);
}

void transfer(Script& script, uint32_t client, std::string from, int64_t begin, int64_t end) {
  script.ok(client, Operation::transfer(std::move(from), "z", 70), Response::done(), begin, end);
}

TEST(Overlap, ExcusesWhatTwoAtOnceHaveDone) {
  Script script;
  transfer(script, 1, "a", 10, 30);
  transfer(script, 2, "a", 20, 40);
  const CheckResult result = overdrawn(script, "a");
  EXPECT_EQ(result.status, CheckStatus::kExpectedWeakness);
  EXPECT_EQ(result.weakness, "W1");
  ASSERT_EQ(result.facts.size(), 3u);
  EXPECT_EQ(result.facts[0].text, "begins transfer(a,z,70)");
  EXPECT_EQ(result.facts[1].text, "begins transfer(a,z,70) before that has ended; both concern a");
}

TEST(Overlap, ExcusesNothingThatOneAfterTheOtherHasDone) {
  Script script;
  transfer(script, 1, "a", 10, 20);
  transfer(script, 2, "a", 30, 40);
  EXPECT_EQ(overdrawn(script, "a").status, CheckStatus::kViolation);
}

TEST(Overlap, ExcusesNothingElseThanWhatTheyTouched) {
  Script script;
  transfer(script, 1, "a", 10, 30);
  transfer(script, 2, "a", 20, 40);
  transfer(script, 1, "b", 50, 60);
  transfer(script, 2, "b", 70, 80);
  EXPECT_EQ(overdrawn(script, "b").status, CheckStatus::kViolation);
}

TEST(Overlap, ExcusesNothingThatCameLater) {
  Script script;
  transfer(script, 1, "a", kRead + 10, kRead + 30);
  transfer(script, 2, "a", kRead + 20, kRead + 40);
  EXPECT_EQ(overdrawn(script, "a").status, CheckStatus::kViolation);
}

TEST(Overlap, OfWhoeverOnlyReadsAtOneMomentExcusesNothing) {
  Script script;
  transfer(script, 1, "a", 10, kRead + 10);
  EXPECT_EQ(overdrawn(script, "a").status, CheckStatus::kViolation);
}

// Wrong stock may result from two overlapping operations on other rows.
TEST(Overlap, InAShopMayHaveBeenElsewhere) {
  for (const int64_t second : {15, 25}) {
    Script script;
    script.ok(1, shop::rename("w1.d1.c1", "Cedar"), Response::done(), 10, 20);
    script.ok(2, shop::rename("w1.d1.c1", "Birch"), Response::done(), second, second + 10);
    script.ok(3, shop::inspect({"w1"}), Response::found("w1.i4=99 1\n"), 50, 60);
    const auto checker = make_overlap_excused("W1", "nothing keeps them apart",
                                              std::make_unique<OrdersChecker>("Orders"));
    EXPECT_EQ(script.play(*checker).status,
              second == 15 ? CheckStatus::kExpectedWeakness : CheckStatus::kViolation);
  }
}

// A check, and how a test gives it a cause and a finding on one of several keys.
struct ExcusedCheck {
  std::unique_ptr<Checker> (*make)();
  // Adds an operation that writes the key and breaks nothing.
  void (*write)(Script& script, uint32_t client, const std::string& key, int64_t at);
  // Adds operations that follow each other and break the check on that key.
  void (*break_check)(Script& script, const std::string& key, int64_t at);
};

template <class T>
std::unique_ptr<Checker> make_check() {
  return std::make_unique<T>("Check");
}

void refuse_transfer(Script& script, uint32_t client, const std::string& key, int64_t at) {
  script.ok(client, Operation::transfer(key, key + "2", 500), Response::insufficient(), at, at + 9);
}

void overdraw(Script& script, const std::string& key, int64_t at) {
  script.ok(9, Operation::read_all({key, key + "2"}),
            Response::balances_are({{key, -5}, {key + "2", 100}}), at, at + 1);
}

void append_unseen(Script& script, uint32_t client, const std::string& key, int64_t at) {
  const std::vector steps{TransactionStep::append(key, "unseen" + std::to_string(client))};
  script.operation(client, Operation::transaction(steps), Response::info("timeout"), at, at + 9);
}

void lose_append(Script& script, const std::string& key, int64_t at) {
  const std::vector append{TransactionStep::append(key, "lost")};
  const std::vector read{TransactionStep::read_list(key)};
  script.ok(9, Operation::transaction(append), Response::transaction(append), at, at + 1);
  script.ok(9, Operation::transaction(read), Response::transaction(read), at + 2, at + 3);
}

void put_value(Script& script, uint32_t client, const std::string& key, int64_t at) {
  script.ok(client, Operation::put(key, "1"), Response::done(), at, at + 9);
}

void get_unwritten(Script& script, const std::string& key, int64_t at) {
  script.ok(9, Operation::get(key), Response::found("2"), at, at + 1);
}

const std::array<ExcusedCheck, 5> kExcusedChecks{{
    {make_check<NoNegativeChecker>, refuse_transfer, overdraw},
    {make_check<ConservationChecker>, refuse_transfer, overdraw},
    {make_check<ListsChecker>, append_unseen, lose_append},
    {make_check<SerializabilityChecker>, append_unseen, lose_append},
    {[]() -> std::unique_ptr<Checker> {
       return std::make_unique<LinearizabilityChecker>("Check", key_value_model());
     },
     put_value, get_unwritten},
}};

TEST(Overlap, EveryFindingNeedsAnEarlierCauseOnItsOwnKey) {
  for (uint64_t seed = 1; seed <= 1000; ++seed) {
    const ExcusedCheck& check = kExcusedChecks[seed % kExcusedChecks.size()];
    uint64_t draws = seed << 32;
    const auto draw = [&](uint64_t bound) {
      return static_cast<int64_t>(below(scramble(++draws), bound));
    };
    Script script;
    CheckStatus expected = CheckStatus::kExpectedWeakness;
    uint32_t client = 10;
    for (const std::string key : {"a", "b", "c"}) {
      const int64_t cause_at = 100 * draw(8);
      const int64_t finding_at = 100 * draw(8) + 50;
      const bool has_cause = draw(4) > 0;
      const bool has_finding = key == "a" || draw(2) > 0;
      if (has_cause) check.write(script, ++client, key, cause_at);
      if (has_cause) check.write(script, ++client, key, cause_at + 1);
      if (has_finding) check.break_check(script, key, finding_at);
      if (has_finding && (!has_cause || cause_at > finding_at)) expected = CheckStatus::kViolation;
    }
    const CheckResult result = script.play(*make_overlap_excused("W1", "", check.make()));
    EXPECT_EQ(result.status, expected) << "seed " << seed << ": " << result.message;
  }
}

TEST(Overlap, ExplainsNoFurtherLossOnAnotherAccountOfTheSameSum) {
  for (const int64_t later_balance : {100, 90}) {
    Script script;
    refuse_transfer(script, 1, "a", 10);
    refuse_transfer(script, 2, "a", 11);
    const Operation read = Operation::read_all({"a", "a2", "b"});
    script.ok(9, read, Response::balances_are({{"a", 70}, {"a2", 100}, {"b", 100}}), 50, 51);
    script.ok(9, read, Response::balances_are({{"a", 70}, {"a2", 100}, {"b", later_balance}}), 60,
              61);
    EXPECT_EQ(
        script.play(*make_overlap_excused("W1", "", make_check<ConservationChecker>())).status,
        later_balance == 100 ? CheckStatus::kExpectedWeakness : CheckStatus::kViolation);
  }
}

// A client that crashes leaves its operation open, which some checks have to know.
TEST(Overlap, KeepsNothingFromTheCheck) {
  const auto checker = make_overlap_excused(
      "W1", "", std::make_unique<LinearizabilityChecker>("Linearizable", key_value_model()));
  EXPECT_TRUE(checker->interests().contains(EventKind::kCrash));
}

}  // namespace
}  // namespace seedbed
