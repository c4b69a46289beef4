// Replies: the requests of a workload, and what a reply to each must look like.
//
//   {{"read", R"({"messages": [0]})"}}     // read_ok has a list of integers
//
// A shape is an example: 0 stands for any integer, "" for any text, true for either truth, null for
// any value, [x] for a list of x, [x, y] for a pair, and {"*": x} for an object of x. A field whose
// name ends in '?' may be null or absent. Further fields are allowed.
#pragma once

#include <initializer_list>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "protocols/maelstrom/body.h"

namespace seedbed::maelstrom {

class Replies {
 public:
  Replies() = default;
  Replies(std::initializer_list<std::pair<const char*, const char*>> shapes);

  // What `reply` should have been; nothing if it is in order. Errors are, but for kNotSupported.
  std::optional<std::string> what_is_due(const Json& request, const Json& reply) const;
  const std::map<std::string, Json>& shapes() const { return shapes_; }

 private:
  std::map<std::string, Json> shapes_;  // by the type of the request
};

}  // namespace seedbed::maelstrom
