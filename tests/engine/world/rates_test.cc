#include "sim/world/rates.h"

#include <gtest/gtest.h>

#include "sim/world/network.h"
#include "sim/world/sites.h"

namespace seedbed {
namespace {

constexpr uint64_t kHalf = uint64_t{1} << 63;  // what a ratio of more than a half holds for

TEST(Rates, BelongToTheirSites) {
  Rates rates;
  EXPECT_TRUE(rates.never());
  rates.add(sites::kLoss, Ratio(1, 2));
  rates.add("network.loss", Ratio(1, 4));
  rates.add(sites::kReset, Ratio());
  EXPECT_TRUE(rates.of(sites::kLoss).holds(kHalf));
  EXPECT_TRUE(rates.of(sites::kReset).never());
  EXPECT_FALSE(rates.never());
  rates.end();
  EXPECT_TRUE(rates.never());
  EXPECT_TRUE(rates.of(sites::kLoss).never());
}

TEST(Rates, SayWhetherAnyOtherSiteHasOne) {
  Rates rates;
  rates.add(sites::kLoss, Ratio(1, 2));
  EXPECT_TRUE(rates.never_but({sites::kLoss, sites::kReorder}));
  rates.add(sites::kTail, Ratio(1, 1000));
  EXPECT_FALSE(rates.never_but({sites::kLoss, sites::kReorder}));
}

TEST(Rates, SpareExactlyWhatIsBenignAtEverySite) {
  Rates rates;
  for (const Site& site : {sites::kLoss, sites::kTail, sites::kLate}) rates.add(site, Ratio(1, 5));
  Choices choices(1);
  const Scope scope = choices.scope("n1->n2 Note");
  for (uint64_t message = 1; message <= 200; ++message) {
    uint64_t faults = 0;
    for (const Site& site : sites::kWorldSites)
      faults += choices.fault(site, scope, message, rates.of(site));
    EXPECT_EQ(rates.spare(choices, scope, message), faults == 0);
  }
}

// The capacity holds however the sites' hashes collide.
TEST(Rates, KeepAsManyAsTheyPromise) {
  for (size_t first = 0; first + Rates::kMost <= sites::kWorldSites.size(); ++first) {
    Rates rates;
    for (size_t i = 0; i < Rates::kMost; ++i) {
      rates.add(sites::kWorldSites[first + i], Ratio(i + 1, 100));
    }
    for (size_t i = 0; i < sites::kWorldSites.size(); ++i) {
      const Ratio odds = rates.of(sites::kWorldSites[i]);
      if (i < first || i >= first + Rates::kMost) {
        EXPECT_TRUE(odds.never());
      } else {
        EXPECT_TRUE(odds.holds(((i - first + 1) * (uint64_t{1} << 32) / 100 - 1) << 32));
        EXPECT_FALSE(odds.holds(((i - first + 1) * (uint64_t{1} << 32) / 100) << 32));
      }
    }
  }
}

TEST(Rates, AreTheSameByTheirOldNames) {
  const NetworkOptions named{.loss = Ratio(1, 8), .half_open = Ratio(1, 4)};
  EXPECT_FALSE(named.all_rates().of(sites::kLoss).never());
  EXPECT_FALSE(named.all_rates().of(sites::kHalfOpen).never());
  EXPECT_TRUE(named.all_rates().of(sites::kCorrupt).never());
  EXPECT_TRUE(named.may_fail());
  NetworkOptions by_site;
  by_site.rates.add(sites::kCorrupt, Ratio(1, 8));
  EXPECT_TRUE(by_site.may_fail());
  EXPECT_FALSE(NetworkOptions().may_fail());
}

}  // namespace
}  // namespace seedbed
