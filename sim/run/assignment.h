// Assignments to single fields of a scenario, as `--set` and draws make them. Private to sim/run
// and the loader: other code calls set_field().
#pragma once

#include <google/protobuf/descriptor.h>

#include <string_view>

#include "sim/run/scenario.h"

namespace seedbed {

struct Assignment {
  std::string_view path;  // "faults.dose[crash].slots"
  std::string_view value;
};

// Splits "PATH=VALUE". The result points into `text`. Throws ConfigError.
Assignment split_assignment(std::string_view text);

// The names of the fields of `type`, and then "workload.keys" and the like for those of its parts.
std::vector<std::string> field_paths(const google::protobuf::Descriptor& type);

// A copy that does not share its options with the original.
Scenario deep_copy(const Scenario& scenario);

// Sets the field without validating the scenario. Throws ConfigError if there is no such field, or
// if the value has another type.
void assign(Scenario& scenario, const Assignment& assignment);

// The same for arguments of --set. It forgets the `setting` of each placeholder that they change.
void assign_settings(Scenario& scenario, std::span<const std::string> settings);

// The field at `path`. Creates the messages on the way to it. Throws ConfigError if there is none.
const google::protobuf::FieldDescriptor& field_at(Scenario& scenario, std::string_view path);

// The protocol that a field belongs to, and the field's path without "component[NAME].".
struct FieldOwner {
  const ProtocolSpec& protocol;
  std::string_view path;
};
FieldOwner owner_of_field(const Scenario& scenario, std::string_view path);

}  // namespace seedbed
