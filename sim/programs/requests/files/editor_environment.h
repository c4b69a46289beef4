// The variables that an editor keeps beside a .http file.
//
//   const EditorEnvironment environment = environment_beside(file);
//   if (environment.variables.contains("host")) ...
#pragma once

#include <set>
#include <string>

#include "sim/programs/requests/files/request_file.h"

namespace seedbed::examples::files {

struct EditorEnvironment {
  Variables variables = {};  // of the chosen environment, over the shared ones
  Variables shared = {};
  std::set<std::string> private_names = {};
};

// Reads the nearest http-client.env.json, http-client.private.env.json, .vscode/settings.json and
// .env in the folder of `file` or above it, within its repository. Of several environments it
// takes the one that suits a local application best. Throws ConfigError.
EditorEnvironment environment_beside(RequestFile& file);

// The variables of the nearest .env, likewise.
Variables dotenv_beside(RequestFile& file);

}  // namespace seedbed::examples::files
