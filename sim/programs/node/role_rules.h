// Validates the commands, variables and files of a scenario's roles.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/run/protocol.h"

namespace seedbed::programs {

// Keeps the first objection to the texts that `node` gets.
class TextRules {
 public:
  // `setup` must outlive this object. `member` is as for fill_in().
  TextRules(const Setup& setup, NodeId node, NodeId member = kWorld)
      : setup_(setup), node_(node), member_(member) {}

  void object(const std::string& field, std::string_view what);
  // Returns `text` with its placeholders filled in; empty if one of them is wrong.
  std::string text(const std::string& field, const std::string& text);
  void command(const std::string& field, const std::string& line);

  std::optional<Objection> first;

 private:
  const Setup& setup_;
  NodeId node_;
  NodeId member_;
};

// Whether the braces in a role's `command` are placeholders.
enum class BracesInCommand { kPlaceholders, kText };

// The first mistake in a role, or in the scenario's set-up commands.
std::optional<Objection> objection_to_texts(const Setup& setup, BracesInCommand braces);

}  // namespace seedbed::programs
