// The defaults of scenarios, and what scenario.proto tells its readers about them.
#include "sim/run/defaults.h"

#include <fmt/format.h>
#include <google/protobuf/message.h>
#include <gtest/gtest.h>

#include <fstream>
#include <map>

#include "sim/fault/nemesis.h"
#include "sim/workload/client_process.h"
#include "sim/world/node.h"
#include "tests/pattern/pattern.h"
#include "tests/places/places.h"

namespace seedbed {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

// Maps a field, such as "Dose.duration_ms", to the default in brackets after it: "100, 2000".
std::map<std::string, std::string> told() {
  std::map<std::string, std::string> result;
  std::ifstream schema(repository() + "/sim/run/scenario.proto");
  const Regex begin(R"(message (\w+) \{)");
  const Regex field(R"( (\w+) = \d+;\s*//.*\[([^\]]*)\])");
  std::string type;
  for (std::string line; std::getline(schema, line);) {
    RegexMatch match;
    if (begin.search(line, &match)) type = match[1];
    if (field.search(line, &match)) result[type + "." + match[1]] = match[2];
  }
  return result;
}

std::string text_of(const Message& message, const FieldDescriptor& field) {
  const auto* reflection = message.GetReflection();
  if (field.message_type() == run::Range::descriptor()) {
    const auto& range = dynamic_cast<const run::Range&>(reflection->GetMessage(message, &field));
    if (range.min() == range.max()) return fmt::to_string(range.min());
    return fmt::format("{}, {}", range.min(), range.max());
  }
  switch (field.cpp_type()) {
    case FieldDescriptor::CPPTYPE_INT32:
      return fmt::to_string(reflection->GetInt32(message, &field));
    case FieldDescriptor::CPPTYPE_INT64:
      return fmt::to_string(reflection->GetInt64(message, &field));
    case FieldDescriptor::CPPTYPE_BOOL: return fmt::to_string(reflection->GetBool(message, &field));
    default: return reflection->GetString(message, &field);
  }
}

void collect(const Message& message, std::map<std::string, std::string>* defaults) {
  std::vector<const FieldDescriptor*> fields;
  const auto* reflection = message.GetReflection();
  reflection->ListFields(message, &fields);
  for (const FieldDescriptor* field : fields) {
    const bool is_part =
        field->message_type() != nullptr && field->message_type() != run::Range::descriptor();
    if (is_part && field->is_repeated()) {
      collect(reflection->GetRepeatedMessage(message, field, 0), defaults);
    } else if (is_part) {
      collect(reflection->GetMessage(message, field), defaults);
    } else {
      (*defaults)[message.GetDescriptor()->name() + "." + field->name()] = text_of(message, *field);
    }
  }
}

TEST(Defaults, AreWhatTheSchemaTellsItsReaders) {
  std::map<std::string, std::string> defaults;
  collect(default_scenario(), &defaults);
  EXPECT_GT(defaults.size(), 30u);
  std::map<std::string, std::string> schema = told();
  for (const auto& [field, value] : defaults) {
    const std::string& text = schema[field];
    EXPECT_TRUE(text == value || text.starts_with(value + ", or "))
        << field << " is " << value << ", and the schema says [" << text << "]";
  }
  for (const auto& [field, text] : schema) {
    const bool is_number = !text.empty() && text[0] >= '0' && text[0] <= '9';
    EXPECT_TRUE(!is_number || defaults.contains(field)) << field << " [" << text << "]";
  }
}

TEST(Defaults, AreThoseOfAWorldThatIsMadeByHand) {
  using std::chrono::microseconds, std::chrono::milliseconds;
  const run::Scenario& all = default_scenario();
  const NetworkOptions network;
  EXPECT_EQ(network.latency.min, microseconds(all.network().latency_min_us()));
  EXPECT_EQ(network.latency.mean, microseconds(all.network().latency_mean_us()));
  EXPECT_EQ(network.latency.max, microseconds(all.network().latency_max_us()));
  EXPECT_EQ(network.queue_bytes, static_cast<uint64_t>(all.network().queue_bytes()));
  const DiskOptions disk;
  EXPECT_EQ(disk.access.mean, microseconds(all.disk().access_mean_us()));
  EXPECT_EQ(disk.sync.mean, microseconds(all.disk().sync_mean_us().max()));
  const IntervalClockOptions clock;
  EXPECT_EQ(clock.uncertainty, microseconds(all.clocks().uncertainty_us()));
  EXPECT_EQ(clock.declared_drift_ppm, all.clocks().declared_drift_ppm());
  EXPECT_EQ(clock.min_period, milliseconds(all.clocks().sync_period_ms().min()));
  EXPECT_EQ(clock.max_period, milliseconds(all.clocks().sync_period_ms().max()));
  const run::Dose& one = all.faults().dose(0);
  const FaultDose dose;
  EXPECT_EQ(dose.min_duration, milliseconds(one.duration_ms().min()));
  EXPECT_EQ(dose.max_duration, milliseconds(one.duration_ms().max()));
  EXPECT_EQ(dose.max_disk_operation, static_cast<uint64_t>(one.max_disk_operation()));
  EXPECT_EQ(dose.max_message, static_cast<uint64_t>(one.max_message()));
  const FaultMix mix;
  EXPECT_EQ(mix.begin - kStart, milliseconds(all.faults().begin_ms()));
  EXPECT_EQ(mix.end - kStart, milliseconds(all.faults().end_ms()));
  EXPECT_EQ(ClientPlan().attempts, static_cast<uint32_t>(all.workload().attempts()));
}

}  // namespace
}  // namespace seedbed
