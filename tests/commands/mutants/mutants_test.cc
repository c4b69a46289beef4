// Every planted bug dies of the check that names it, in an ordinary scenario that the correct
// protocol passes with the same seed and the same faults. The reproducers are pinned in
// reproducers.txt, and medians.txt says how many seeds it takes to find them.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "protocols/registry.h"
#include "sim/explore/campaign/detection.h"
#include "sim/explore/expectation.h"
#include "sim/run/plan/phases.h"
#include "sim/run/run.h"
#include "tests/budget/processor_time.h"
#include "tests/commands/mutants/tables.h"
#include "tests/full_suite.h"
#include "tests/parameter_name.h"

namespace seedbed {
namespace {

struct Reproducer {
  std::string mutant;
  std::string scenario;
  uint64_t seed = 0;
};

void PrintTo(const Reproducer& reproducer, std::ostream* out) {
  *out << reproducer.mutant << " in " << reproducer.scenario << " seed " << reproducer.seed;
}

std::vector<Reproducer> reproducers() {
  std::vector<Reproducer> result;
  for (std::istringstream& row : rows_of("tests/commands/mutants/reproducers.txt")) {
    Reproducer reproducer;
    row >> reproducer.mutant >> reproducer.scenario >> reproducer.seed;
    result.push_back(reproducer);
  }
  return result;
}

const std::vector<ProtocolSpec>& protocols() {
  static const std::vector<ProtocolSpec> specs = all_protocols();
  return specs;
}

bool broke(const RunResult& result, const std::vector<std::string>& named) {
  return std::any_of(result.checks.begin(), result.checks.end(), [&](const CheckResult& check) {
    const bool stuck = check.status == CheckStatus::kLiveness;
    return (stuck || check.status == CheckStatus::kViolation) &&
           std::count(named.begin(), named.end(), check.name) > 0;
  });
}

Scenario load(const Reproducer& reproducer) {
  Scenario scenario = load_scenario(reproducer.scenario, protocols());
  ::testing::Test::RecordProperty(kCountsFor, scenario.protocol->name);
  return scenario;
}

class Mutants : public ::testing::TestWithParam<Reproducer> {};

TEST_P(Mutants, DieOfTheCheckThatNamesThemInARunThatOtherwisePasses) {
  const Reproducer& reproducer = GetParam();
  Scenario scenario = load(reproducer);
  Runner runner;
  const RunResult correct = runner.run(scenario, reproducer.seed);
  EXPECT_TRUE(is_expected(scenario, correct.verdict)) << correct.reason;
  EXPECT_NE(correct.verdict, Verdict::kInconclusive) << correct.reason;

  set_mutant(scenario, reproducer.mutant);
  const std::vector<std::string> named = checks_that_name(scenario);
  const RunResult result = runner.run(scenario, reproducer.seed);
  EXPECT_TRUE(broke(result, named))
      << "expected " << enumerate(named) << " to break, got " << to_string(result.verdict) << " ["
      << result.reason_check << "] " << result.reason;
}

INSTANTIATE_TEST_SUITE_P(Pinned, Mutants, ::testing::ValuesIn(reproducers()),
                         [](const auto& info) { return parameter_name(info.param.mutant); });

// What --clients-only stands on: to leave checks off changes neither the run nor the other checks.
void expect_seen_by_clients_alike(const Reproducer& reproducer) {
  SCOPED_TRACE(reproducer.mutant);
  Scenario scenario = load(reproducer);
  set_mutant(scenario, reproducer.mutant);
  // Only the checks of the world can tell that a run has settled.
  scenario.data.mutable_limits()->set_settle_early(false);
  scenario.data.mutable_limits()->set_settle_ms(
      static_cast<int32_t>(settle_time(scenario.data) / 1ms));
  Runner runner;
  const RunResult all = runner.run(scenario, reproducer.seed);
  const ProtocolSpec judged = judged_by(Evidence::kClients, *scenario.protocol);
  scenario.protocol = &judged;
  const RunResult some = runner.run(scenario, reproducer.seed);
  EXPECT_EQ(some.trace_hash, all.trace_hash);
  EXPECT_LT(some.checks.size(), all.checks.size());
  EXPECT_FALSE(some.checks.empty());
  for (const CheckResult& check : some.checks) {
    const auto same = std::find_if(all.checks.begin(), all.checks.end(),
                                   [&](const CheckResult& one) { return one.name == check.name; });
    ASSERT_NE(same, all.checks.end()) << check.name;
    EXPECT_EQ(to_string(check.status), to_string(same->status)) << check.name;
    // The check that decides the verdict also names the bound that ended the run.
    const bool decides_only_here =
        check.name == some.reason_check && check.name != all.reason_check;
    EXPECT_EQ(decides_only_here ? check.message.substr(0, same->message.size()) : check.message,
              same->message);
  }
}

// The folder of the reproducer's scenario.
std::string system_of(const Reproducer& reproducer) {
  return reproducer.scenario.substr(0, reproducer.scenario.find('/'));
}

std::set<std::string> systems() {
  std::set<std::string> names;
  for (const Reproducer& reproducer : reproducers()) names.insert(system_of(reproducer));
  return names;
}

class MutantsOfSystem : public ::testing::TestWithParam<std::string> {};

// The full suite tries every mutant, and the others every fourth one.
TEST_P(MutantsOfSystem, AreSeenByClientsAlike) {
  const size_t stride = is_full_suite() ? 1 : 4;
  size_t count = 0;
  for (const Reproducer& reproducer : reproducers()) {
    if (system_of(reproducer) == GetParam() && count++ % stride == 0) {
      expect_seen_by_clients_alike(reproducer);
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Pinned, MutantsOfSystem, ::testing::ValuesIn(systems()),
                         [](const auto& info) { return info.param; });

TEST(MutantTable, HasAReproducerForEveryMutant) {
  std::map<std::string, int> pinned;
  for (const Reproducer& reproducer : reproducers()) ++pinned[reproducer.mutant];
  for (const ProtocolSpec& protocol : protocols()) {
    for (const MutantSpec& mutant : protocol.mutants) {
      EXPECT_EQ(pinned[mutant.name], 1) << mutant.name;
      EXPECT_FALSE(mutant.reference.empty()) << mutant.name;
    }
  }
}

TEST(MutantTable, SaysOfEveryMutantHowFastItIsCaught) {
  std::map<std::string, int> measured;
  for (const Median& median : read_medians()) {
    ++measured[median.mutant];
    EXPECT_GE(median.median, 1u) << median.mutant;
    EXPECT_LE(median.least, median.median) << median.mutant;
    EXPECT_LE(median.median, median.most) << median.mutant;
    EXPECT_FALSE(median.seen_most.empty()) << median.mutant << ": what do clients see?";
    EXPECT_EQ(median.seen_least == "-", median.seen.starts_with("0/")) << median.mutant;
  }
  for (const Reproducer& reproducer : reproducers()) {
    EXPECT_EQ(measured[reproducer.mutant], 1) << reproducer.mutant;
  }
}

}  // namespace
}  // namespace seedbed
