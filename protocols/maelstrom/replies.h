// Replies: the request types of a workload, and the expected shape of the reply to each.
//
//   {{"read", R"({"messages": [0]})"}}     // read_ok has a list of integers
//
// A shape is an example: 0 stands for any integer, "" for any string, true for any boolean, null
// for any value, [x] for a list of x, [x, y] for a pair, and {"*": x} for an object of x. A field
// whose name ends in '?' may be null or absent. Extra fields are allowed. As in Maelstrom, null
// passes for an empty list.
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

  // Returns nothing if `reply` is a valid reply to `request`, and otherwise describes the expected
  // reply. Every error with an integer code is valid, except kNotSupported.
  std::optional<std::string> what_is_due(const Json& request, const Json& reply) const;
  const std::map<std::string, Json>& shapes() const { return shapes_; }
  // From now on, each read in the reply to a `txn` must find a list or null.
  void expect_lists_from_reads() { reads_lists_ = true; }

 private:
  std::map<std::string, Json> shapes_;  // by the type of the request
  bool reads_lists_ = false;
};

}  // namespace seedbed::maelstrom
