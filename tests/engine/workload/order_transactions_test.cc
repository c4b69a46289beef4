// What the operations on a shop do to its rows.
#include "sim/workload/order_transactions.h"

#include <algorithm>

#include "sim/core/choice.h"
#include "sim/history/order_rows.h"
#include "sim/workload/workload.h"
#include "tests/engine/workload/shelf.h"

namespace seedbed::shop {
namespace {

class InAShop : public CarryOut {
 protected:
  Response order(std::string reference, std::string customer, std::vector<Line> lines) {
    return done(new_order({.reference = std::move(reference),
                           .customer = std::move(customer),
                           .lines = std::move(lines)}));
  }
  std::string at(const std::string& key) const {
    const auto place = shelf.values.find(key);
    return place == shelf.values.end() ? "nothing" : place->second;
  }
};

TEST_F(InAShop, AnOrderTakesTheNextNumberAndWhatItNeeds) {
  EXPECT_EQ(order("c7.1", "w1.d2.c3", {{"w1.i4", 5}, {"w2.i1", 2}, {"w1.i4", 1}}).number, 1);
  EXPECT_EQ(order("c7.2", "w1.d2.c1", {{"w1.i4", 10}}).number, 2);
  EXPECT_EQ(at("w1.d2"), "3 0");
  EXPECT_EQ(at("w1.d2.o1"), "c7.1 w1.d2.c3 72 0 w1.i4:5 w2.i1:2 w1.i4:1");
  EXPECT_EQ(at("w1.d2.open1"), "w1.d2.c3");
  EXPECT_EQ(at("w1.d2.c3.last"), "1");
  EXPECT_EQ(at("w1.i4"), "84 16");
  EXPECT_EQ(at("w2.i1"), "98 2");
}

TEST_F(InAShop, AnOrderOfAWrongItemChangesNothing) {
  const Operation what = new_order({.reference = "c7.1",
                                    .customer = "w1.d2.c3",
                                    .lines = {{"w1.i4", 5}, {missing_from("w1"), 1}}});
  const Response answer = done(what);
  EXPECT_TRUE(is_refused(what, answer));
  EXPECT_EQ(seedbed::describe(what, answer), "was refused: there is no w1.i11");
  EXPECT_TRUE(shelf.values.empty());
}

TEST_F(InAShop, AShelfIsRefilledInTime) {
  Stock stock;
  for (int64_t sold = 1; sold <= 500; ++sold) {
    stock.sell(1);
    ASSERT_GE(stock.left, Stock::kReserve);
    ASSERT_EQ(stock.left, Stock::left_after(sold)) << sold;
  }
}

TEST_F(InAShop, APaymentIsWrittenDownAtEveryLevel) {
  EXPECT_EQ(done(pay({.reference = "c7.2", .customer = "w2.d1.c1", .amount = 30}, "w1.d2")),
            Response::found("w2.d1.c1"));
  done(pay({.reference = "c8.1", .customer = "w2.d1.c2", .amount = 7}, "w1.d2"));
  EXPECT_EQ(at("w1"), "37");
  EXPECT_EQ(at("w1.d2"), "1 37");
  EXPECT_EQ(at("w1.d2.payments"), "c7.2 w2.d1.c1 30;c8.1 w2.d1.c2 7");
  EXPECT_EQ(at("w2.d1.c1"), "Ash -30");
}

TEST_F(InAShop, OfThoseWithOneNameTheMiddleOnePays) {
  const auto payer = [&](const std::string& reference) {
    return done(pay({.reference = reference, .customer = "w1.d1.Ash", .amount = 1}, "w1.d1"));
  };
  EXPECT_EQ(payer("c7.1"), Response::found("w1.d1.c1"));
  done(rename("w1.d1.c2", "Ash"));
  EXPECT_EQ(payer("c7.2"), Response::found("w1.d1.c2"));
  for (const std::string& customer : customers_of("w1.d1")) done(rename(customer, "Cedar"));
  EXPECT_EQ(payer("c7.3"), Response::absent());
  EXPECT_EQ(at("w1"), "2");
}

TEST_F(InAShop, TheIndexFollowsANewName) {
  done(rename("w1.d1.c3", "Birch"));
  EXPECT_EQ(at("w1.d1.c3"), "Birch 0");
  EXPECT_EQ(at("w1.d1.Ash"), "1");
  EXPECT_EQ(at("w1.d1.Birch"), "2 3");
  const Shelf::Values before = shelf.values;
  done(rename("w1.d1.c3", "Birch"));
  EXPECT_EQ(shelf.values, before);
}

TEST_F(InAShop, ADeliveryTakesTheOldestOrderOfEachDistrict) {
  order("c7.1", "w1.d1.c1", {{"w1.i1", 1}});
  order("c7.2", "w1.d1.c2", {{"w1.i1", 2}});
  order("c7.3", "w1.d2.c1", {{"w1.i1", 3}});
  EXPECT_EQ(done(deliver("w1", 6)), Response::found("w1.d1.o1 w1.d2.o1"));
  EXPECT_EQ(done(deliver("w1", 7)), Response::found("w1.d1.o2"));
  EXPECT_EQ(done(deliver("w1", 8)), Response::done());
  EXPECT_EQ(at("w1.d1.o2"), "c7.2 w1.d1.c2 6 7 w1.i1:2");
  EXPECT_EQ(at("w1.d1.open2"), "nothing");
  EXPECT_EQ(at("w1.d1.oldest"), "3");
  EXPECT_EQ(at("w1.d1.c2"), "Birch 6");
}

TEST_F(InAShop, WhatOnlyReadsTellsWhatItHasRead) {
  order("c7.1", "w1.d1.c2", {{"w1.i1", 10}, {"w2.i2", 10}});
  const auto status = rows_in(done(order_status("w1.d1.Birch")));
  ASSERT_TRUE(status);
  EXPECT_EQ(status->at("w1.d1.o1"), "c7.1 w1.d1.c2 80 0 w1.i1:10 w2.i2:10");
  EXPECT_EQ(done(order_status("w1.d1.Cedar")), Response::absent());
  EXPECT_EQ(done(stock_level("w1.d1", 91)).number, 1);
  EXPECT_EQ(done(stock_level("w1.d1", 90)).number, 0);
  const auto all = rows_in(done(inspect(warehouses(2))));
  ASSERT_TRUE(all);
  EXPECT_EQ(all->at("w2.i2"), "90 10");
  EXPECT_EQ(all->at("w1.d1.o2"), std::nullopt);
}

TEST_F(InAShop, AFailedReadEndsIt) {
  shelf.reads_fail = true;
  OnShelf transaction(shelf);
  for (const Operation& what :
       {new_order({.reference = "c7.1", .customer = "w1.d1.c1", .lines = {{"w1.i1", 1}}}),
        pay({.reference = "c7.2", .customer = "w1.d1.Ash", .amount = 1}, "w1.d1"), deliver("w1", 1),
        order_status("w1.d1.c1"), stock_level("w1.d1", 20), rename("w1.d1.c1", "Cedar"),
        inspect({"w1"})}) {
    EXPECT_EQ(shop::carry_out(what, transaction).error(), Error::kTimeout) << what.function;
  }
}

TEST_F(InAShop, WhatOnlyReadsLeavesNoMark) {
  for (const Operation& what :
       {order_status("w1.d1.c1"), stock_level("w1.d1", 20), inspect({"w1"})}) {
    EXPECT_FALSE(changes_something(what)) << what.function;
    (void)once(what, 5);
  }
  EXPECT_TRUE(shelf.values.empty());
}

// The workload issues every kind of operation, and about one order in a hundred is refused.
TEST_F(InAShop, ClientsAskForEverything) {
  Choices choices(1);
  const auto workload = make_workload("orders", choices, "c7", 2);
  std::map<std::string, int> asked;
  int refused = 0, remote = 0;
  for (uint64_t number = 1; number <= 4000; ++number) {
    const Operation what = workload->next(number);
    ++asked[what.function];
    if (what.function == kInspect) continue;
    refused += is_refused(what, done(what)) ? 1 : 0;
    if (what.function != kNewOrder) continue;
    const std::vector<Line> lines = order_asked(what).lines;
    remote += std::any_of(lines.begin(), lines.end(), [&](const Line& line) {
      return home_of(line.stock) != home_of(home_of(what.key));
    });
  }
  EXPECT_EQ(asked.size(), 7u);
  EXPECT_GT(asked["new_order"], 1300);
  EXPECT_GT(refused, 5);
  EXPECT_LT(refused, 40);
  EXPECT_GT(remote, 80);
}

}  // namespace
}  // namespace seedbed::shop
