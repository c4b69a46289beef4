#include "sim/explore/explain/likelihood.h"

#include <gtest/gtest.h>

namespace seedbed {
namespace {

TEST(PointOfNoReturn, NeedsMoreThanAFewSamples) {
  const auto is_claimed_after = [](uint32_t runs) {
    explore::Likelihood likelihood;
    likelihood.mutable_rise()->mutable_before()->mutable_futures()->set_runs(runs);
    auto& after = *likelihood.mutable_rise()->mutable_after();
    after.set_time_ns(1000);
    after.mutable_futures()->set_runs(runs);
    after.mutable_futures()->set_failed(runs);
    return is_point_of_no_return(likelihood, {}, {.instants = {{.time = kStart + 1s}}});
  };
  EXPECT_FALSE(is_claimed_after(3));  // by chance, once in 20 times
  EXPECT_TRUE(is_claimed_after(4));   // once in 70
}

}  // namespace
}  // namespace seedbed
