#include "sim/explore/campaign/discovery.h"

#include <gtest/gtest.h>

#include <cmath>
#include <cstdint>
#include <random>
#include <vector>

namespace seedbed {
namespace {

// Each run shows one of `weights.size()` features, with these odds.
class Population {
 public:
  explicit Population(const std::vector<uint64_t>& weights) : weights_(weights) {
    for (uint64_t feature = 0; feature < weights.size(); ++feature) {
      tickets_.insert(tickets_.end(), weights[feature], feature);
    }
  }

  void sample(uint64_t runs, FeatureCounts& counts) {
    for (uint64_t i = 0; i < runs; ++i) {
      const uint64_t feature = tickets_[random_() % tickets_.size()];
      counts.add_run({&feature, 1});
    }
  }

  double unseen_probability(const FeatureCounts& counts) const {
    uint64_t unseen = 0;
    for (uint64_t feature = 0; feature < weights_.size(); ++feature) {
      if (!counts.counts().contains(feature)) unseen += weights_[feature];
    }
    return static_cast<double>(unseen) / static_cast<double>(tickets_.size());
  }

 private:
  std::vector<uint64_t> weights_;
  std::vector<uint64_t> tickets_;
  std::mt19937_64 random_{46};
};

TEST(Discovery, PredictsTheNextRunsOfAZipfDistribution) {
  std::vector<uint64_t> weights;
  for (uint64_t rank = 1; rank <= 20'000; ++rank) weights.push_back(40'000 / rank);
  Population population(weights);
  FeatureCounts counts;
  population.sample(20'000, counts);
  const FeatureSpectrum before = counts.spectrum();
  const Discovery estimate = estimate_discovery(before);
  EXPECT_NEAR(estimate.chance_per_run / population.unseen_probability(counts), 1, 0.06);
  EXPECT_LT(estimate.unseen, static_cast<double>(weights.size() - before.features));
  population.sample(20'000, counts);
  const auto found = static_cast<double>(counts.spectrum().features - before.features);
  EXPECT_NEAR(estimate.in_as_many_again / found, 1, 0.12);
}

TEST(Discovery, CountsTheUnseenOfEquallyLikelyFeatures) {
  Population population(std::vector<uint64_t>(5'000, 1));
  FeatureCounts counts;
  population.sample(5'000, counts);
  const FeatureSpectrum spectrum = counts.spectrum();
  EXPECT_NEAR(static_cast<double>(spectrum.features) + estimate_discovery(spectrum).unseen, 5'000,
              300);
}

TEST(Discovery, IsDefinedWithoutSingletonsOrDoubletons) {
  const Discovery saturated = estimate_discovery({.runs = 100, .features = 7});
  EXPECT_EQ(saturated.chance_per_run, 0);
  EXPECT_EQ(saturated.in_as_many_again, 0);
  const Discovery one = estimate_discovery({.runs = 100, .features = 7, .singletons = 1});
  EXPECT_EQ(one.chance_per_run, 0.01);
  EXPECT_EQ(one.in_as_many_again, 0);
  EXPECT_EQ(estimate_discovery({.runs = 2, .features = 9, .singletons = 9}).chance_per_run, 1);
}

TEST(Discovery, ARateAtTheBoundGoesUnseenInOneHuntOfTwenty) {
  EXPECT_NEAR(std::pow(1 - failure_rate_bound(1000), 1000), 0.05, 0.001);
}

}  // namespace
}  // namespace seedbed
