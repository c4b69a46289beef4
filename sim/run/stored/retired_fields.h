// Options that scenarios and stored files of earlier releases may set, and that no longer have an
// effect. Their schemas keep them, so that those files can be parsed.
#pragma once

#include <google/protobuf/message.h>

#include <span>
#include <string_view>

namespace seedbed {

// Their paths, such as "options.supervision.rules".
std::span<const std::string_view> retired_fields();

// `options` are those of any protocol.
void drop_retired_fields(google::protobuf::Message& options);

}  // namespace seedbed
