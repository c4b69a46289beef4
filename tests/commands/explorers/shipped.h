// The scenarios of the repository, for the tests of this folder.
#pragma once

#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "protocols/registry.h"
#include "sim/run/scenario.h"
#include "tests/places/places.h"

namespace seedbed {

inline const std::vector<ProtocolSpec>& shipped_protocols() {
  static const std::vector<ProtocolSpec> kProtocols = all_protocols();
  return kProtocols;
}

// `mutant` may be empty.
inline Scenario shipped_scenario(const std::string& name, const std::string& mutant = "") {
  const std::ifstream file(std::string(repository()) + "/scenarios/" + name + ".textproto");
  std::stringstream text;
  text << file.rdbuf();
  Scenario scenario = parse_scenario(text.str(), name, name, shipped_protocols());
  if (!mutant.empty()) set_mutant(scenario, mutant);
  return scenario;
}

}  // namespace seedbed
