#include "sim/check/workloads/constraints.h"

#include <gtest/gtest.h>

#include "sim/history/customers.h"
#include "tests/engine/check/script.h"

namespace seedbed {
namespace {

using Rows = std::vector<std::pair<std::string, std::optional<std::string>>>;

// What clients did to customers and rows, one operation after the other unless it says otherwise.
class Deeds {
 public:
  Deeds& did(Operation what, Response answer = Response::done()) {
    now_ += 10;
    return at(now_, now_ + 5, std::move(what), std::move(answer));
  }
  // Between which moments.
  Deeds& at(int64_t from, int64_t to, Operation what, Response answer = Response::done()) {
    script_.operation(++client_, std::move(what), std::move(answer), from, to);
    return *this;
  }
  Deeds& never_ended(Operation what) {
    now_ += 10;
    script_.open(++client_, std::move(what), now_);
    return *this;
  }
  Deeds& found(const Rows& rows) {
    std::vector<TransactionStep> asked, answered;
    for (const auto& [key, value] : rows) {
      asked.push_back(TransactionStep::read(key));
      answered.push_back(asked.back());
      answered.back().found_value = value;
    }
    return did(Operation::transaction(asked), Response::transaction(answered));
  }
  template <class T>
  CheckResult judged() {
    T checker("it");
    return script_.play(checker);
  }
  // What is wrong, or how it ended.
  template <class T>
  std::string verdict() {
    const CheckResult result = judged<T>();
    return result.status == CheckStatus::kViolation ? result.message
                                                    : std::string(to_string(result.status));
  }

 private:
  Script script_;
  int64_t now_ = 0;
  uint32_t client_ = 0;
};

Operation deleted(std::string customer) { return delete_customer(std::move(customer), {"order1"}); }

std::vector<std::string> texts(const CheckResult& result) {
  std::vector<std::string> texts;
  for (const Fact& fact : result.facts) texts.push_back(fact.text);
  return texts;
}

// --- Foreign keys ---

TEST(ForeignKeys, HoldWhereEveryReferenceFindsItsCustomer) {
  Deeds good;
  good.found({{"customer1", "mail1"}, {"order1", "customer1"}, {"cart1", std::nullopt}});
  good.found({{"customer1", std::nullopt}, {"review1", std::string(kNobody)}});
  const CheckResult result = good.judged<ForeignKeysChecker>();
  EXPECT_EQ(result.status, CheckStatus::kPass);
  EXPECT_EQ(result.evaluated, 1u);
}

TEST(ForeignKeys, AreBrokenByAReferenceToNobody) {
  Deeds bad;
  bad.did(claim("customer1", "mail1")).did(refer("order1", "customer1"));
  bad.did(deleted("customer1"));
  bad.found({{"customer1", std::nullopt}, {"order1", "customer1"}});
  const CheckResult result = bad.judged<ForeignKeysChecker>();
  EXPECT_EQ(result.status, CheckStatus::kViolation);
  EXPECT_EQ(result.message, "order1 refers to customer1, and there is no customer1");
  const std::vector<std::string> expected{
      "refer(order1,\"customer1\") completed", "delete_customer(customer1) completed",
      "found that order1 refers to customer1, and there is no customer1"};
  EXPECT_EQ(texts(result), expected);
}

TEST(ForeignKeys, SayNothingOfCustomersThatWereNotReadWithTheRow) {
  Deeds partly;
  partly.found({{"order1", "customer1"}}).found({{"customer1", std::nullopt}});
  EXPECT_EQ(partly.verdict<ForeignKeysChecker>(), "inconclusive");
}

// --- Addresses ---

TEST(Unique, HoldsWhileAddressesGoFromOneToTheOther) {
  Deeds good;
  good.did(claim("customer1", "mail1")).found({{"customer1", "mail1"}, {"customer2", "mail2"}});
  good.did(claim("customer2", "mail1"), refused_by("customer1"));
  good.did(deleted("customer1")).did(claim("customer2", "mail1"));
  good.did(claim("customer2", "mail2")).did(claim("customer1", "mail1"));
  const CheckResult result = good.judged<UniqueChecker>();
  EXPECT_EQ(result.status, CheckStatus::kPass) << result.message;
  EXPECT_EQ(result.evaluated, 2u + 4u);
}

TEST(Unique, BreaksWhenTwoAreFoundWithOneAddress) {
  Deeds bad;
  bad.never_ended(claim("customer1", "mail1")).did(claim("customer2", "mail1"));
  bad.found({{"customer1", "mail1"}, {"customer2", "mail1"}, {"order1", "customer1"}});
  const CheckResult result = bad.judged<UniqueChecker>();
  EXPECT_EQ(result.message, "customer1 and customer2 both have mail1");
  EXPECT_EQ(texts(result).size(), 3u);
}

TEST(Unique, BreaksWhenTwoAreToldThatItIsTheirs) {
  const std::string both =
      "customer1 and customer2 were both given mail1, and neither can have lost it before the "
      "other "
      "got it";
  Deeds one_by_one;
  one_by_one.did(deleted("customer1"));
  one_by_one.did(claim("customer1", "mail1")).did(claim("customer2", "mail1"));
  EXPECT_EQ(one_by_one.verdict<UniqueChecker>(), both);
  Deeds at_once;
  at_once.at(10, 30, claim("customer1", "mail1")).at(20, 40, claim("customer2", "mail1"));
  EXPECT_EQ(at_once.verdict<UniqueChecker>(), both);
}

TEST(Unique, HoldsIfTheFirstMayHaveLostItInBetween) {
  Deeds unknown;
  unknown.did(claim("customer1", "mail1")).never_ended(deleted("customer1"));
  unknown.did(claim("customer2", "mail1"));
  EXPECT_EQ(unknown.verdict<UniqueChecker>(), "pass");
  Deeds other;
  other.at(10, 20, claim("customer1", "mail1")).at(15, 45, claim("customer1", "mail2"));
  other.at(30, 40, claim("customer2", "mail1"));
  EXPECT_EQ(other.verdict<UniqueChecker>(), "pass");
}

TEST(Unique, IsNotSavedByADeleteThatWasRefusedOrCameTooLate) {
  Deeds refused;
  refused.did(claim("customer1", "mail1")).did(deleted("customer1"), refused_by("order1"));
  refused.did(claim("customer2", "mail1")).did(deleted("customer1"));
  EXPECT_EQ(refused.judged<UniqueChecker>().status, CheckStatus::kViolation);
  Deeds failed;
  failed.did(claim("customer1", "mail1")).did(deleted("customer1"), Response::fail("aborted"));
  failed.did(claim("customer2", "mail1"));
  EXPECT_EQ(failed.judged<UniqueChecker>().status, CheckStatus::kViolation);
}

// --- What was deleted ---

TEST(Gone, HoldsWhileSomebodyMayHaveBroughtItBack) {
  Deeds good;
  good.did(refer("cart1", "customer1")).did(deleted("customer1"));
  good.did(refer("cart1", "customer1"), Response::info("timeout"));
  good.found({{"cart1", "customer1"}}).did(deleted("customer1"), refused_by("cart1"));
  EXPECT_EQ(good.verdict<GoneChecker>(), "pass");
  Deeds late;  // the first may have taken effect after the delete
  late.at(10, 40, refer("cart1", "customer1")).at(20, 30, deleted("customer1"));
  late.at(50, 60, deleted("customer1"), refused_by("cart1"));
  EXPECT_EQ(late.verdict<GoneChecker>(), "pass");
}

TEST(Gone, BreaksWhenAReferenceOutlivesItsCustomer) {
  Deeds bad;
  bad.did(refer("cart1", "customer1")).did(deleted("customer1"));
  bad.did(claim("customer1", "mail1"));  // another one, by the same name
  bad.found({{"cart1", "customer1"}, {"customer1", "mail1"}});
  const CheckResult result = bad.judged<GoneChecker>();
  EXPECT_EQ(result.message, "cart1 refers to customer1 still, after delete_customer(customer1)");
  EXPECT_EQ(texts(result).back(), "found that cart1 refers to customer1");
}

TEST(Gone, BreaksWhenADeleteIsRefusedForARowThatRefersToAnother) {
  for (const Operation& end : {refer("order1", "customer2"), Operation::erase("order1")}) {
    Deeds bad;
    bad.did(refer("order1", "customer1")).did(end);
    bad.did(deleted("customer1"), refused_by("order1"));
    EXPECT_EQ(bad.verdict<GoneChecker>(),
              "order1 refers to customer1 still, after " + to_string(end));
  }
}

TEST(Gone, BreaksWhenAnAddressIsRefusedForWhoeverHadIt) {
  Deeds bad;
  bad.did(claim("customer1", "mail1")).did(claim("customer1", "mail2"));
  bad.did(claim("customer2", "mail1"), refused_by("customer1"));
  EXPECT_EQ(bad.verdict<GoneChecker>(),
            "customer1 has mail1 still, after claim(customer1,\"mail2\")");
}

}  // namespace
}  // namespace seedbed
