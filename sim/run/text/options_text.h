// A protocol's options as text. Private to sim/run.
//
// Protobuf does not distinguish a zero or `false` from a field that is absent, but an absent option
// has the protocol's default. So options are read and written here by what the text mentions.
#pragma once

#include <google/protobuf/text_format.h>

#include <optional>
#include <string>
#include <vector>

namespace seedbed {

// The fields in the `options` block of a scenario, at their original lines and columns; nothing if
// there is no block, or if it holds serialized bytes. If the block does not name its type, its
// fields are blanked in `scenario`, which protobuf can then parse.
std::optional<std::string> take_option_fields(std::string& scenario);
// The same for the `options` of each `component` block, in their order.
std::vector<std::optional<std::string>> take_component_option_fields(std::string& scenario);

// Moves each field that the text mentioned from `given` to `options`. A list replaces the default.
void overwrite_options(google::protobuf::Message& options, google::protobuf::Message& given,
                       const google::protobuf::TextFormat::ParseInfoTree& written);

// An `options` block that gives these options when it is read over `defaults`.
std::string options_block(const google::protobuf::Message& options,
                          const google::protobuf::Message& defaults);

}  // namespace seedbed
