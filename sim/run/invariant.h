// Invariants over the state of all nodes. The nodes publish their variables, and the invariant
// reads them from the trace, so `check` of a recorded trace gives the same result.
//
//   env_.publish("inside", true);                                       // in a process or client
//
//   spec.checks.push_back(invariant("OneHolder", "one client at a time holds the lock",
//       [](const PublishedNodes& nodes) { return nodes.count("inside", true) <= 1; }));
//
// An invariant is judged after each step in which a node has published, so the variables that a
// node publishes without blocking in between change together. A crash removes the node's variables.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/protocol.h"
#include "sim/world/published_value.h"

namespace seedbed {

// What one node has published since it last started. A name that it has not published reads as 0,
// as an empty text and as an empty list.
class PublishedNode {
 public:
  NodeId id() const { return id_; }

  bool has(std::string_view name) const;        // false for an empty optional or list
  int64_t number(std::string_view name) const;  // a bool is 0 or 1, and a time in nanoseconds
  std::string text(std::string_view name) const;
  const std::vector<int64_t>& numbers(std::string_view name) const;
  const std::vector<std::string>& texts(std::string_view name) const;
  // True if it has published `value` under that name.
  bool is(std::string_view name, const PublishedValue& value) const;

 private:
  friend class InvariantChecker;
  struct Variable {
    PublishedValue value;
    Fact published;
  };

  const PublishedValue* find(std::string_view name) const;

  NodeId id_{};
  std::map<std::string, Variable, std::less<>> variables_;
  std::set<std::string, std::less<>>* names_read_ = nullptr;
};

// The nodes that are up and have published anything, in the order of their ids.
class PublishedNodes {
 public:
  auto begin() const { return nodes_.begin(); }
  auto end() const { return nodes_.end(); }
  size_t size() const { return nodes_.size(); }
  // How many have published `value` under that name.
  size_t count(std::string_view name, const PublishedValue& value) const;

 private:
  friend class InvariantChecker;
  std::vector<PublishedNode> nodes_;
};

// A check that fails when `holds` returns false. It is inconclusive in a run in which no node has
// published a name that `holds` reads.
CheckSpec invariant(std::string name, std::string promise,
                    std::function<bool(const PublishedNodes& nodes)> holds);

// The same for a condition on every two different nodes, in both orders.
CheckSpec invariant(std::string name, std::string promise,
                    std::function<bool(const PublishedNode& a, const PublishedNode& b)> holds);

}  // namespace seedbed
