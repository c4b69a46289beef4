// The legal values of a protocol's options, as ProtocolSpec::options declares them. Private to
// Seedbed's own sources.
#pragma once

#include <google/protobuf/message.h>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/protocol.h"

namespace seedbed {

inline constexpr std::string_view kOptionsPrefix = "options.";

// The declared range of the option, or nullptr if it is no whole number or has no declaration.
const OptionSpec* declared_range(const ProtocolSpec& protocol, std::string_view name);

// All values of a bool or an enum, as text; empty for other types.
std::vector<std::string> values_of_type(const google::protobuf::FieldDescriptor& field);

// The first option whose value is not legal.
std::optional<Objection> illegal_option(const ProtocolSpec& protocol,
                                        const google::protobuf::Message& options);

// One option, for people.
struct OptionHelp {
  std::string name;
  std::string values;  // "1..1000", "false, true"; the name of the type if any value is legal
  std::string default_value;  // "unset" if it has none
  std::string meaning;
};
std::vector<OptionHelp> option_help(const ProtocolSpec& protocol);

}  // namespace seedbed
