// The error for a scenario whose protocol the program does not have.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/core/check.h"

namespace seedbed {

// Where a scenario names its protocol. The name is empty if the scenario gives none.
struct ProtocolMention {
  std::string_view name;
  std::string_view place;
};

// Says that the protocol is missing or unknown, and suggests one of `known`.
std::string unknown_protocol_message(ProtocolMention mention,
                                     const std::vector<std::string>& known);

// An empty name means the protocol that a scenario implies by running programs.
class UnknownProtocol : public ConfigError {
 public:
  UnknownProtocol(ProtocolMention mention, const std::vector<std::string>& known)
      : ConfigError(unknown_protocol_message(mention, known)),
        name_(mention.name),
        place_(mention.place) {}

  ProtocolMention mention() const { return {.name = name_, .place = place_}; }

 private:
  std::string name_;
  std::string place_;
};

}  // namespace seedbed
