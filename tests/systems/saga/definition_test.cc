#include "protocols/parts/shop/definition.h"

#include <gtest/gtest.h>

#include "protocols/parts/shop/order.h"

namespace seedbed::saga {
namespace {

TEST(Definition, TheSagasOfTheShopHaveNoMistake) {
  EXPECT_EQ(order_saga().mistake(), "");
  EXPECT_EQ(earlier_order_saga().mistake(), "");
}

TEST(Definition, IsTheSameAfterItsBytes) {
  const Definition order = order_saga();
  EXPECT_EQ(Definition::from(order.bytes()), order);
  EXPECT_FALSE(Definition::from("nonsense").has_value());
  EXPECT_FALSE(Definition::from(order.bytes() + "x").has_value());
}

TEST(Definition, KnowsWhatWaitsForWhatThroughOthers) {
  const Definition order = order_saga();
  EXPECT_TRUE(order.waits_for(3, 0)) << "dispatch waits for reserve, through charge";
  EXPECT_FALSE(order.waits_for(1, 0)) << "book and reserve begin together";
  EXPECT_FALSE(order.waits_for(0, 3));
}

TEST(Definition, SaysWhatMakesItNoSaga) {
  const auto mistake = [](const Definition& definition) { return definition.mistake(); };
  EXPECT_NE(mistake(Definition("empty")), "");
  EXPECT_NE(mistake(Definition("two of a name")
                        .compensatable("a", {.by = "x"})
                        .compensatable("a", {.by = "x"})),
            "");
  EXPECT_NE(mistake(Definition("later").compensatable("a", {.by = "x", .after = {"b"}})), "");
  EXPECT_NE(
      mistake(Definition("too early").compensatable("a", {.by = "x"}).pivot("b", {.by = "x"})), "")
      << "the pivot does not wait for what may have to be taken back";
  EXPECT_NE(mistake(Definition("too late")
                        .pivot("a", {.by = "x"})
                        .compensatable("b", {.by = "x", .after = {"a"}})),
            "");
  EXPECT_NE(mistake(Definition("two pivots").pivot("a", {.by = "x"}).pivot("b", {.by = "x"})), "");
  EXPECT_EQ(mistake(Definition("no pivot").compensatable("a", {.by = "x"})), "");
}

}  // namespace
}  // namespace seedbed::saga
