// StateFields: a description of the state that a process must recover after a crash.
//
//   void Store::describe(StateFields& fields) const {
//     fields.at("store", records_applied_);
//     for (const auto& [key, row] : rows_) fields.add("row " + key, row.value);
//   }
//   // after recovery:
//   env.report_state(StateOrigin::kRecovered, [this](StateFields& fields) { describe(fields); });
//   env.report_state_at_crash([this](StateFields& fields) { describe(fields); });
//
// The check Recovered (sim/run/recovery_check.h) compares a recovered state with the last live
// state that the same node described at the same position. Read the fields from memory, not through
// the code that encodes them: a field that the encoder omits must still be described.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace google::protobuf {
class Message;
}

namespace seedbed {

namespace world {
class StateReport;
}

enum class StateOrigin : uint8_t {
  kLive,       // reached by running: describe it when a checkpoint is taken, for example
  kRecovered,  // just rebuilt from the disk
};

class StateFields {
 public:
  explicit StateFields(world::StateReport& report) : report_(report) {}

  // Names the state and its position, such as the number of log records applied. The position must
  // determine the state. A description without this call is discarded, which suits a state that is
  // in the middle of an update.
  void at(std::string_view state, uint64_t position);

  // Adds a field. The order of fields does not matter.
  void add(std::string name, std::string value);
  void add(std::string name, int64_t value);
  // Adds each field of `message` that is set, as "name.field".
  void add(const std::string& name, const google::protobuf::Message& message);

 private:
  world::StateReport& report_;
};

using DescribeState = std::function<void(StateFields& fields)>;

}  // namespace seedbed
