// Makes a bundle: replays a reproducer while it notes what the run uses, writes the bundle, and
// replays that.
#pragma once

#include <set>
#include <string>

#include "sim/driver/bundle/screening.h"
#include "sim/driver/driver_context.h"
#include "sim/driver/files/reproducer_files.h"

namespace seedbed {

struct PackReport {
  std::string path;
  size_t files = 0;
  bool is_recorded_run = false;  // the run on this machine
  bool is_same_run = false;      // and that from the bundle
  bool is_same_failure = false;
  PackedVariables variables = {};
  ScreenedFiles screened = {};
  std::vector<std::string> held_secrets = {};   // see screen_secrets()
  std::set<std::string> needed_variables = {};  // the scenario has only references to their values
};

// Blocks. Writes the bundle to `path`. Throws ConfigError and OutputError.
PackReport pack_bundle(const StoredReproducer& stored, const std::string& path,
                       const PackChoices& choices, const DriverContext& context);

}  // namespace seedbed
