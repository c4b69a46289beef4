// How scenarios set rates: every row of the catalogue by the same few functions, so that a new one
// needs no code here or in sim/run.
#include "sim/run/rates.h"

#include <fmt/format.h>
#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include <set>

#include "sim/run/run.h"
#include "sim/world/sites.h"
#include "tests/engine/run/memory_store.h"

namespace seedbed {
namespace {

constexpr int64_t kGreatest = 800;

// A scenario with the given `faults`, and `more` as further fields.
Scenario scenario(const std::string& faults = "", const std::string& more = "") {
  static const std::vector<ProtocolSpec> protocols{memory_store()};
  return parse_scenario(fmt::format("protocol: 'memory_store' servers: 1 workload {{ kind: "
                                    "'register' operations: 60 }} limits {{ settle_ms: 100 }} "
                                    "faults {{ end_ms: 2000 {} }} {}",
                                    faults, more),
                        "test", "test", protocols);
}

// The error message, without its source location.
std::string complaint(const std::string& faults, const std::string& more = "") {
  try {
    (void)scenario(faults, more);
  } catch (const ConfigError& error) {
    const std::string_view what = error.what();
    return std::string(what.substr(what.find(": ") + 2));
  }
  return "";
}

std::string as_rate(const FaultInfo& fault) {
  return fmt::format("rate {{ fault: '{}' {} {{ max: {} }} }}", fault.name,
                     fault.of == 1000 ? "permille" : "ppm", kGreatest);
}

class EveryRate : public ::testing::TestWithParam<const FaultInfo*> {
 protected:
  const FaultInfo& fault = *GetParam();
  // The rate that `seed` draws.
  static int64_t drawn(const Scenario& scenario, uint64_t seed) {
    const Scenario resolved = resolve(scenario, seed);
    const std::vector<RateSetting> settings = rate_settings(resolved.data);
    EXPECT_EQ(settings.size(), 1u);
    EXPECT_EQ(settings[0].range->min(), settings[0].range->max());
    return settings[0].range->max();
  }
};

std::vector<const FaultInfo*> all_rates() {
  std::vector<const FaultInfo*> rows;
  for (const FaultInfo& fault : fault_catalogue()) {
    if (!fault.site.empty()) rows.push_back(&fault);
  }
  return rows;
}

INSTANTIATE_TEST_SUITE_P(Catalogue, EveryRate, ::testing::ValuesIn(all_rates()),
                         [](const auto& fault) { return std::string(fault.param->name); });

TEST_P(EveryRate, IsSetDrawnAndPutIntoItsPartOfTheWorld) {
  const Scenario general = scenario(as_rate(fault));
  EXPECT_EQ(configured_faults(general.data), std::vector<std::string_view>{fault.name});
  std::set<int64_t> values;
  for (uint64_t seed = 1; seed <= 20; ++seed) values.insert(drawn(general, seed));
  EXPECT_GT(values.size(), 10u);
  EXPECT_LE(*values.rbegin(), kGreatest);
  for (const FaultGroup part : {FaultGroup::kNetwork, FaultGroup::kDisk, FaultGroup::kClock,
                                FaultGroup::kProcess, FaultGroup::kClient}) {
    EXPECT_EQ(rates_of(general.data, part).never(), part != fault.group);
  }
  EXPECT_NE(complaint(as_rate(fault) + as_rate(fault)), "");
}

TEST_P(EveryRate, MeansTheSameByTheFieldOfItsOwn) {
  if (fault.setting == "faults.rate") GTEST_SKIP() << "it has none";
  const Scenario general = scenario(as_rate(fault));
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    Scenario own = scenario();
    const size_t dot = fault.setting.find('.');
    const std::string range = fmt::format("{} {{ {} {{ max: {} }} }}", fault.setting.substr(0, dot),
                                          fault.setting.substr(dot + 1), kGreatest);
    ASSERT_TRUE(google::protobuf::TextFormat::MergeFromString(range, &own.data));
    EXPECT_EQ(rate_settings(own.data).at(0).field, fault.setting);
    EXPECT_EQ(drawn(own, seed), drawn(general, seed));
  }
}

TEST(Rates, MakeTheSameRunsByBothNames) {
  Runner runner;
  const Scenario own = scenario("", "network { loss_permille { min: 60 max: 90 } }");
  const Scenario general = scenario("rate { fault: 'message_loss' permille { min: 60 max: 90 } }");
  const Scenario fine = scenario("rate { fault: 'message_loss' ppm { min: 7000 max: 7000 } }");
  const Scenario coarse = scenario("", "network { loss_permille { min: 7 max: 7 } }");
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    EXPECT_EQ(runner.run(own, seed).trace_hash, runner.run(general, seed).trace_hash);
    EXPECT_EQ(runner.run(fine, seed).trace_hash, runner.run(coarse, seed).trace_hash);
    EXPECT_NE(runner.run(own, seed).trace_hash, runner.run(scenario(), seed).trace_hash);
  }
}

// Renaming a draw would change its value, and two draws that share a name would be equal.
TEST(Rates, AreDrawnUnderNamesOfTheirOwn) {
  std::set<std::string_view> names{"sync_mean"};
  for (const FaultInfo* fault : all_rates()) {
    const std::string_view name = fault->drawn_as.empty() ? fault->name : fault->drawn_as;
    EXPECT_TRUE(names.insert(name).second) << name;
  }
}

TEST(Rates, AreSetByTheirNameInBrackets) {
  Scenario changed = scenario();
  set_field(changed, field_of(*find_fault("slow_sync")) + "=5");
  set_field(changed, "faults.rate[slow_sync].permille=6");
  set_field(changed, "faults.dose[crash].slots=2");
  ASSERT_EQ(changed.data.faults().rate_size(), 1);
  EXPECT_EQ(changed.data.faults().rate(0).permille().min(), 6);
  EXPECT_EQ(changed.data.faults().dose(0).slots(), 2);
  EXPECT_FALSE(rates_of(changed.data, FaultGroup::kDisk).of(sites::kSlowSync).never());
  EXPECT_THROW(set_field(changed, "faults.rate[slow_snyc].permille=6"), ConfigError);
}

TEST(Rates, ThatMeanNothingAreRefused) {
  EXPECT_EQ(complaint("rate { fault: 'slow_snyc' permille {} }"),
            "faults.rate[0]: unknown fault 'slow_snyc'; did you mean 'slow_sync'? "
            "(seedbed list faults)");
  EXPECT_EQ(complaint("rate { fault: 'crash' permille {} }"),
            "faults.rate[0]: crash is set by faults.dose");
  EXPECT_EQ(complaint("rate { fault: 'torn_write' permille {} }"),
            "faults.rate[0]: torn_write is set by disk.lose_unsynced_percent");
  EXPECT_EQ(complaint("rate { fault: 'slow_sync' }"),
            "faults.rate[0]: say how often slow_sync happens, as in permille { max: 20 }");
  EXPECT_EQ(complaint("rate { fault: 'slow_sync' permille { max: 1001 } }"),
            "faults.rate[0].permille.max = 1001 is outside 0..1000");
  EXPECT_EQ(complaint("rate { fault: 'message_loss' permille {} }", "network { loss_permille {} }"),
            "network.loss_permille and faults.rate[0].permille both set message_loss");
}

}  // namespace
}  // namespace seedbed
