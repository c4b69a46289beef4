// Any option at any legal value gives the same run when it is recorded and replayed.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "protocols/registry.h"
#include "sim/core/hash.h"
#include "sim/explore/record.h"
#include "sim/explore/reproducer/reproducer.h"
#include "sim/run/options.h"
#include "sim/run/recheck.h"
#include "tests/budget/processor_time.h"
#include "tests/full_suite.h"
#include "tests/places/places.h"

namespace seedbed {
namespace {

const std::vector<ProtocolSpec>& protocols() {
  static const std::vector<ProtocolSpec> kSpecs = all_protocols();
  return kSpecs;
}

// Short, with crashes and losses, and with a bound on what an extreme option can cost.
Scenario short_run_of(const std::string& name) {
  std::ifstream file(fmt::format("{}/scenarios/{}.textproto", repository(), name));
  std::stringstream text;
  text << file.rdbuf();
  Scenario scenario = parse_scenario(text.str(), name, name, protocols());
  const std::vector<std::string> changes{
      "workload.operations=12",      "faults.begin_ms=100",       "faults.end_ms=900",
      "limits.settle_ms=500",        "limits.progress_ms=2000",   "limits.events=30000",
      "network.loss_permille=0..30", "faults.dose[crash].slots=2"};
  set_fields(scenario, changes);
  return scenario;
}

// For each option: every value of a bool or enum, or both ends of its range and one value between.
std::vector<std::string> assignments_for(const ProtocolSpec& protocol) {
  std::vector<std::string> assignments;
  const google::protobuf::Descriptor& type = *options_of(protocol).GetDescriptor();
  for (int i = 0; i < type.field_count(); ++i) {
    const std::string& name = type.field(i)->name();
    // A text has no range; the tests of its protocol try its values.
    if (type.field(i)->cpp_type() == google::protobuf::FieldDescriptor::CPPTYPE_STRING) continue;
    std::vector<std::string> values = values_of_type(*type.field(i));
    if (const OptionSpec* range = declared_range(protocol, name)) {
      const auto count = static_cast<uint64_t>(range->max - range->min) + 1;
      const int64_t between = range->min + static_cast<int64_t>(hash_bytes(name) % count);
      for (const int64_t value : {range->min, between, range->max}) {
        values.push_back(fmt::to_string(value));
      }
    }
    EXPECT_FALSE(values.empty()) << name << " has no declared range";
    for (const std::string& value : values) {
      assignments.push_back(fmt::format("options.{}={}", name, value));
    }
  }
  return assignments;
}

void expect_same_run(const RunResult& first, const RunResult& again) {
  EXPECT_EQ(to_string(again.verdict), to_string(first.verdict)) << again.reason << first.reason;
  EXPECT_EQ(again.trace_hash, first.trace_hash);
}

void expect_same_when_stored(Runner& runner, const Scenario& scenario, uint64_t seed) {
  RunResult first;
  const std::string text = to_text(record(runner, scenario, seed, "test", &first));
  const Reproducer stored = parse_reproducer(text, "reproducer", protocols());
  EXPECT_EQ(stored.scenario.options->DebugString(), resolve(scenario, seed).options->DebugString());
  expect_same_run(first, replay(runner, stored));

  std::string trace;
  record_run(runner, scenario, seed, {}, [&](std::string_view bytes) { trace.append(bytes); });
  TraceReader reader(trace, "trace");
  const RecordedRun recorded = recorded_run(reader, protocols());
  expect_same_run(first, recheck(reader, recorded));
  expect_same_run(first, runner.run(recorded.scenario, recorded.seed));
}

class RecordedOptions : public ::testing::TestWithParam<std::string> {};

TEST_P(RecordedOptions, ReplayWithTheSameVerdictAndHash) {
  const Scenario base = short_run_of(GetParam());
  RecordProperty(kCountsFor, base.protocol->name);
  // A scenario of components tests the protocol of its last one.
  const std::vector<ComponentSpec>& components = base.protocol->components;
  const std::vector<std::string> assignments =
      assignments_for(components.empty() ? *base.protocol : *components.back().protocol);
  const std::string prefix =
      components.empty() ? "" : fmt::format("component[{}].", components.back().name);
  Runner runner;
  size_t legal = 0;
  for (const std::string& assignment : assignments) {
    SCOPED_TRACE(assignment);
    Scenario scenario = base;
    try {
      set_field(scenario, prefix + assignment);
    } catch (const ConfigError&) {
      continue;  // it contradicts another field
    }
    ++legal;
    if (is_full_suite() || legal % 3 == 1) expect_same_when_stored(runner, scenario, legal);
  }
  EXPECT_GT(legal * 2, assignments.size());
}

INSTANTIATE_TEST_SUITE_P(
    EveryProtocol, RecordedOptions,
    ::testing::Values("raft/everything", "calvin/everything", "cache/everything",
                      "sessions/everything", "saga/everything", "choreography/everything",
                      "crdt/everything", "crdt/everything_escrow", "cockroach/everything",
                      "dynamo/everything", "evidence/everything", "modes/everything",
                      "isolation/everything", "journey/everything", "outbox/everything",
                      "primary_backup/everything", "redis_cluster/everything",
                      "sharding/everything", "migration/everything", "event_log/everything",
                      "timeline/everything", "spanner/everything", "two_phase_commit/everything"),
    [](const auto& info) {
      std::string name = info.param;
      return name.replace(name.find('/'), 1, "_");
    });

}  // namespace
}  // namespace seedbed
