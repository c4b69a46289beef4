// The defaults and legal values of a protocol's options, as ProtocolSpec::options declares them.
// Private to Seedbed's own sources.
//
//   std::vector<OptionSpec> option_specs() {
//     return {{"batch", "entries in a message", 1, 100, 8}};   // from 1 to 100; 8 by default
//   }
//   declare_options<wire::Options, option_specs>(spec);
#pragma once

#include <google/protobuf/message.h>

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/protocol.h"

namespace seedbed {

inline constexpr std::string_view kOptionsPrefix = "options.";

// A new message of the type of `prototype`, with the default values of `options`. It lies outside
// the arena of any run. Aborts if a default has no field that can hold it.
std::unique_ptr<const google::protobuf::Message> make_default_options(
    const google::protobuf::Message& prototype, const std::vector<OptionSpec>& options);

// The defaults of the table `option_specs`. They are made once, and last as long as the process.
template <class Options, std::vector<OptionSpec> (*option_specs)()>
const Options& default_options_of() {
  static const auto kDefaults = make_default_options(Options::default_instance(), option_specs());
  return static_cast<const Options&>(*kDefaults);
}

// Sets `options` and `default_options` of `protocol` from one table.
template <class Options, std::vector<OptionSpec> (*option_specs)()>
void declare_options(ProtocolSpec& protocol) {
  protocol.default_options = &default_options_of<Options, option_specs>();
  protocol.options = option_specs();
}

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
