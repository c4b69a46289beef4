#include "protocols/parts/shop/plan.h"

#include <gtest/gtest.h>

#include "protocols/parts/shop/order.h"

namespace seedbed::saga {
namespace {

TEST(PlanReaderTest, GoesByTheBytesWhateverItHasReadBefore) {
  PlanReader plans;
  const PlanPtr first = plans.read(order_saga().bytes());
  EXPECT_EQ(plans.read(order_saga().bytes()), first);
  EXPECT_EQ(plans.read(earlier_order_saga().bytes())->definition, earlier_order_saga());
  EXPECT_EQ(plans.read("nonsense"), nullptr);
  EXPECT_EQ(plans.read(""), nullptr);
  EXPECT_EQ(first->definition, order_saga());
  EXPECT_EQ(first->bytes, order_saga().bytes());
}

}  // namespace
}  // namespace seedbed::saga
