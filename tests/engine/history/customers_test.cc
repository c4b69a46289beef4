#include "sim/history/customers.h"

#include <gtest/gtest.h>

#include "sim/history/history.pb.h"

namespace seedbed {
namespace {

TEST(Customers, HaveTablesWithAPolicyEach) {
  const Tables tables(2);
  EXPECT_EQ(tables.customers, (std::vector<std::string>{"customer1", "customer2"}));
  ASSERT_EQ(tables.rows.size(), 6u);
  EXPECT_EQ(on_delete(tables.rows[3]), OnDelete::kRestrict);
  EXPECT_EQ(on_delete(tables.rows[4]), OnDelete::kCascade);
  EXPECT_EQ(on_delete(tables.rows[5]), OnDelete::kSetNull);
  EXPECT_FALSE(is_customer(tables.rows[0]));
}

TEST(Customers, AreSpokenOfInWords) {
  const Operation take = claim("customer1", "mail2");
  const Operation point = refer("order1", "customer3");
  const Operation remove = delete_customer("customer3", {"order1"});
  EXPECT_EQ(to_string(take), "claim(customer1,\"mail2\")");
  EXPECT_EQ(to_string(remove), "delete_customer(customer3)");
  EXPECT_EQ(describe(take, Response::done()), "completed");
  EXPECT_EQ(describe(take, refused_by("customer4")), "was refused: customer4 has it");
  EXPECT_EQ(describe(point, refused_by("customer3")), "was refused: there is no customer3");
  EXPECT_EQ(describe(remove, refused_by("order1")), "was refused: order1 refers to it");
}

TEST(Customers, TellARefusalFromOtherAnswers) {
  const Operation take = claim("customer1", "mail2");
  EXPECT_EQ(refusal(take, refused_by("customer4")), "customer4");
  EXPECT_EQ(refusal(take, Response::done()), std::nullopt);
  EXPECT_EQ(refusal(take, Response::info("timeout")), std::nullopt);
  EXPECT_EQ(refusal(Operation::get("x"), Response::found("5")), std::nullopt);
}

TEST(Customers, SurviveTheirPayload) {
  for (const Operation& asked : {claim("customer1", "mail2"), refer("order1", "customer3"),
                                 delete_customer("customer3", {"order1", "cart1"})}) {
    history::Operation payload;
    store(asked, &payload);
    EXPECT_EQ(operation_from(asked.function, payload), asked);
  }
}

}  // namespace
}  // namespace seedbed
