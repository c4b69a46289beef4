// Every scenario of the repository, a few seeds each: it has the verdict that it expects, does not
// depend on how messages travel, runs on one thread, and its trace gives the same verdict offline.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "protocols/registry.h"
#include "sim/core/arena/arena.h"
#include "sim/explore/expectation.h"
#include "sim/run/recheck.h"
#include "sim/run/run.h"
#include "sim/run/simulation.h"
#include "sim/trace/recorder.h"
#include "sim/trace/trace.pb.h"
#include "tests/budget/processor_time.h"
#include "tests/full_suite.h"
#include "tests/places/places.h"

namespace seedbed {
namespace {

namespace fs = std::filesystem;

const std::vector<ProtocolSpec>& protocols() {
  static const std::vector<ProtocolSpec> specs = all_protocols();
  return specs;
}

fs::path root() { return fs::path(repository()) / "scenarios"; }

std::vector<std::string> scenario_names() {
  std::vector<std::string> names;
  for (const auto& entry : fs::recursive_directory_iterator(root())) {
    if (entry.path().extension() != ".textproto") continue;
    // These need installed programs: tests/programs/real_servers runs them.
    if (entry.path().parent_path() == root() / "servers") continue;
    names.push_back(fs::relative(entry.path(), root()).replace_extension().string());
  }
  std::sort(names.begin(), names.end());
  return names;
}

Scenario load(const std::string& name) {
  std::ifstream file(root() / (name + ".textproto"));
  std::stringstream text;
  text << file.rdbuf();
  return parse_scenario(text.str(), name, name, protocols());
}

class Scenarios : public ::testing::TestWithParam<std::string> {
 protected:
  void SetUp() override { RecordProperty(kCountsFor, scenario.protocol->name); }

  void expect_verdict(const RunResult& result) const;
  void expect_guarantees(const RunResult& result) const;

  Scenario scenario = load(GetParam());
  Runner runner;
};

void Scenarios::expect_verdict(const RunResult& result) const {
  EXPECT_TRUE(is_expected(scenario, result.verdict))
      << to_string(result.verdict) << ": " << result.reason;
  if (result.verdict != Verdict::kPass) return;  // a check may have found nothing to look at
  for (const CheckResult& check : result.checks) EXPECT_GT(check.evaluated, 0u) << check.name;
}

// Coherence, isolation and durability: a check that runs, or a reason why it does not apply.
void Scenarios::expect_guarantees(const RunResult& result) const {
  const std::vector<GuaranteeSpec>& guarantees = scenario.protocol->guarantees;
  ASSERT_EQ(guarantees.size(), 3u);
  for (size_t i = 0; i < guarantees.size(); ++i) {
    EXPECT_EQ(guarantees[i].guarantee, static_cast<Guarantee>(i));
    const auto& checks = guarantees[i].checks;
    const bool asked =
        std::any_of(result.checks.begin(), result.checks.end(), [&](const CheckResult& check) {
          return std::find(checks.begin(), checks.end(), check.name) != checks.end();
        });
    EXPECT_TRUE(asked || !guarantees[i].otherwise.empty()) << to_string(guarantees[i].guarantee);
  }
}

// Counts the threads of this process from inside a run, now and then.
class CountThreads final : public EventSink {
 public:
  EventKinds interests() const override { return EventKinds(EventKind::kReturn); }
  void on_event(const TraceEvent&) override {
    if (++returns_ % 16 != 1) return;
    RunArena::Outside outside;
    size_t threads = 0;
    for (const auto& task : fs::directory_iterator("/proc/self/task")) threads += task.exists();
    most = std::max(most, threads);
  }
  size_t most = 0;

 private:
  uint64_t returns_ = 0;
};

TEST_P(Scenarios, HaveTheVerdictThatTheyExpectHoweverMessagesTravel) {
  for (const Doubt& doubt : doubts_about(scenario)) ADD_FAILURE() << "warning: " << doubt.what;
  CountThreads threads;
  const uint64_t seeds = is_full_suite() ? 4 : 1;
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    const RunResult objects = runner.run(scenario, seed, {.watchers = {&threads}});
    expect_verdict(objects);
    if (seed == 1) expect_guarantees(objects);
    // The draws come first, because an assignment removes the variants that set the network.
    Scenario serialized = resolve(scenario, seed);
    set_field(serialized, "network.serialize=true");
    const RunResult bytes = runner.run(serialized, seed);
    EXPECT_EQ(objects.verdict, bytes.verdict);
    EXPECT_EQ(objects.trace_hash, bytes.trace_hash);
  }
  EXPECT_EQ(threads.most, 1u);
}

std::string in_words(const std::vector<CheckResult>& checks) {
  std::string text;
  for (const CheckResult& check : checks) {
    text += check.name + " " + std::string(to_string(check.status)) + " " +
            std::to_string(check.evaluated) + " " + check.message + "\n";
    for (const Fact& fact : check.facts) {
      text += "  " + std::to_string(number(fact.event)) + " " + fact.text + "\n";
    }
  }
  return text;
}

// With a mutant in it, so that there is something to say: one in each scenario (about four in the
// full suite), and others in the next.
TEST_P(Scenarios, AreJudgedAlikeFromTheirTraces) {
  const auto names = scenario_names();
  const size_t place = std::find(names.begin(), names.end(), GetParam()) - names.begin();
  const size_t wanted = is_full_suite() ? 4 : 1;
  const size_t step =
      std::max<size_t>((scenario.protocol->mutants.size() + wanted - 1) / wanted, 1);
  for (size_t i = place % step; i < scenario.protocol->mutants.size(); i += step) {
    const MutantSpec& mutant = scenario.protocol->mutants[i];
    Scenario wrong = scenario;
    set_mutant(wrong, mutant.name);
    trace::Header header;
    std::string trace;
    Recorder recorder(header, [&](std::string_view bytes) { trace.append(bytes); });
    const RunResult live = runner.run(wrong, 1, {.watchers = {&recorder}});
    recorder.finish(to_string(live.verdict), {.light = live.trace_hash});
    TraceReader reader(trace, "trace");
    const RunResult offline = recheck(reader, {.scenario = resolve(wrong, 1), .seed = 1});
    EXPECT_EQ(offline.verdict, live.verdict) << mutant.name;
    EXPECT_EQ(offline.reason, live.reason) << mutant.name;
    EXPECT_EQ(in_words(offline.checks), in_words(live.checks)) << mutant.name;
    EXPECT_EQ(offline.trace_hash, live.trace_hash) << mutant.name;
  }
}

INSTANTIATE_TEST_SUITE_P(All, Scenarios, ::testing::ValuesIn(scenario_names()),
                         [](const auto& info) {
                           std::string name = info.param;
                           std::replace(name.begin(), name.end(), '/', '_');
                           std::replace(name.begin(), name.end(), '-', '_');
                           return name;
                         });

}  // namespace
}  // namespace seedbed
