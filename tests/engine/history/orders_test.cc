#include "sim/history/orders.h"

#include <gtest/gtest.h>

#include "sim/history/history.pb.h"
#include "sim/history/order_rows.h"

namespace seedbed::shop {
namespace {

const Order kOrder{.reference = "c7.1",
                   .customer = "w1.d2.c3",
                   .total = 69,
                   .carrier = 6,
                   .lines = {{"w1.i4", 5}, {"w2.i3", 2}}};

TEST(Orders, AreSpokenOfInWords) {
  const Operation ask = new_order(kOrder);
  const Operation give = pay({.reference = "c7.2", .customer = "w2.d1.Ash", .amount = 30}, "w1.d2");
  EXPECT_EQ(seedbed::to_string(ask), "new_order(c7.1 for w1.d2.c3: w1.i4:5 w2.i3:2)");
  EXPECT_EQ(seedbed::to_string(give), "payment(c7.2 of 30 by w2.d1.Ash in w1.d2)");
  EXPECT_EQ(seedbed::to_string(deliver("w1", 6)), "deliver(w1 by carrier 6)");
  EXPECT_EQ(seedbed::to_string(rename("w1.d1.c2", "Ash")), "rename(w1.d1.c2 to Ash)");
  EXPECT_EQ(seedbed::describe(ask, Response::number_is(17)), "became order 17");
  EXPECT_EQ(seedbed::describe(ask, Response::fail("aborted")), "failed (aborted)");
  EXPECT_EQ(seedbed::describe(give, Response::found("w2.d1.c3")), "was taken from w2.d1.c3");
  EXPECT_EQ(seedbed::describe(deliver("w1", 6), Response::done()), "found nothing to deliver");
  EXPECT_EQ(seedbed::describe(inspect({"w1"}), Response::found("w1=3\nw1.d1\n")), "read 2 rows");
}

TEST(Orders, SurviveTheirPayload) {
  for (const Operation& asked :
       {new_order(kOrder), pay({.reference = "c7.2", .customer = "w2.d1.c1", .amount = 3}, "w1.d2"),
        deliver("w1", 6), order_status("w1.d1.Ash"), stock_level("w1.d2", 40),
        rename("w1.d1.c2", "Ash"), inspect(warehouses(2))}) {
    history::Operation payload;
    store(asked, &payload);
    EXPECT_EQ(operation_from(asked.function, payload), asked);
    EXPECT_TRUE(concerns(asked));
  }
  EXPECT_FALSE(concerns(Operation::read_all({"a1"})));
}

TEST(Orders, KnowWhatTheyAsk) {
  Order asked = order_asked(new_order(kOrder));
  asked.carrier = kOrder.carrier;
  EXPECT_EQ(asked, kOrder);
  Operation odd = new_order(kOrder);
  odd.accounts = {"w1.i4"};
  EXPECT_EQ(order_asked(odd).lines, (std::vector<Line>{{"w1.i4", 0}}));
}

TEST(OrderRows, CanBeReadAgain) {
  EXPECT_EQ(order_in(to_text(kOrder)), kOrder);
  const std::vector<Payment> payments{{"c7.2", "w2.d1.c1", 30}, {"c8.5", "w1.d1.c2", 7}};
  EXPECT_EQ(payments_in(to_text(payments)), payments);
  EXPECT_EQ(payments_in(std::nullopt), std::vector<Payment>());
  const Rows rows{{"w1", "30"}, {"w1.d1.o3", std::nullopt}, {"w1.d1.Ash", ""}};
  EXPECT_EQ(rows_in(Response::found(to_text(rows))), rows);
}

TEST(OrderRows, AreAsTheShopWasOpenedIfThereIsNothing) {
  EXPECT_EQ(district_in(std::nullopt)->next, 1);
  EXPECT_EQ(customer_in(std::nullopt, "w1.d1.c2")->name, "Birch");
  EXPECT_EQ(indexed_in(std::nullopt, "w1.d1.Ash"), (std::vector<int64_t>{1, 3}));
  EXPECT_EQ(indexed_in("", "w1.d1.Ash"), std::vector<int64_t>());
  EXPECT_EQ(number_in(std::nullopt, 5), 5);
}

TEST(OrderRows, AreNothingElse) {
  for (const char* text : {"", "1", "1 2 3", "1 x", " 1 2", "1  2"}) {
    EXPECT_FALSE(district_in(text)) << text;
    EXPECT_FALSE(stock_in(text)) << text;
  }
  for (const char* text : {"", "c7.1 w1.d2.c3 69", "c7.1 w1.d2.c3 69 0 w1.i4", "a b 1 2 :3"}) {
    EXPECT_FALSE(order_in(text)) << text;
  }
  for (const char* text : {"c7.2", "c7.2 w2.d1.c1 x", ";;"}) EXPECT_FALSE(payments_in(text));
  EXPECT_FALSE(customer_in("Ash 3", "w1.d1.Ash"));
  EXPECT_FALSE(rows_in(Response::found("=3\n")));
  EXPECT_FALSE(rows_in(Response::info("timeout")));
  EXPECT_FALSE(price_of("w1.i11") || price_of("w1.i0") || price_of("w1") || price_of("w1.i"));
}

}  // namespace
}  // namespace seedbed::shop
