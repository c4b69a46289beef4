// Suggests the protobuf text format for a scenario line that was written as YAML or JSON.
//
//   in_our_notation("protocol: raft\nservers: 3\n", 1)   // write `protocol: "raft"`
#pragma once

#include <string>
#include <string_view>

namespace seedbed {

struct Remedy {
  std::string habit;   // "YAML" or "JSON"; empty if neither is recognised
  std::string advice;  // "write `servers: 3`"; empty if there is no suggestion
  int line = 0;        // the line to fix, which may precede the reported error
};

// `number` is the 1-based line number of the first parse error.
Remedy in_our_notation(std::string_view text, int number);

}  // namespace seedbed
