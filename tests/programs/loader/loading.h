// Loads files as the command line does, but without looking for their programs.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "protocols/maelstrom/spec.h"
#include "protocols/servers/spec.h"
#include "sim/driver/load/loader.h"
#include "tests/places/places.h"

namespace seedbed {

inline const DriverContext& loader_context() {
  static const std::vector<ProtocolSpec> protocols{servers::spec(), maelstrom::spec()};
  static const DriverContext context{.protocols = protocols};
  return context;
}

inline Draft draft_of(const std::filesystem::path& path) {
  return read_draft({.name = "it", .path = path}, {}, loader_context());
}

inline std::filesystem::path sample_path(const std::string& name) {
  return std::filesystem::path(repository()) / "tests/programs/loader/samples" / name;
}

inline Scenario completed_sample(const std::string& name, std::vector<std::string> settings = {}) {
  return complete_draft(draft_of(sample_path(name)), {.settings = std::move(settings)}).scenario;
}

}  // namespace seedbed
