// The loader turns a user's file and settings into a scenario. docs/reference/defaults.md describes
// its five stages:
//
//   read (draft.h) ─> apply settings ─> complete (completion.h) ─> adjust ─> validate
//
//   LoadedScenario loaded = load_scenario(files.find("compose.yaml"), {.settings = ...}, context);
//
// All functions throw ConfigError. Warnings and notes leave through the DriverContext at once,
// because they often explain an error that follows.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/driver/driver_context.h"
#include "sim/driver/load/draft.h"
#include "sim/driver/load/scenario_files.h"
#include "sim/os/process/variables.h"

namespace seedbed {

// How the scenario is to differ from its file. The fields are the options of the command line.
struct LoadRequest {
  std::vector<std::string> settings = {};  // "PATH=VALUE"
  std::optional<std::string> mutant = {};
  std::optional<std::string> command = {};
  std::optional<std::string> level = {};
  bool real_time = false;
  bool images = false;
  bool clients_only = false;
  Variables made_up_secrets = {};  // defaults for the unset variables of a Compose file
};

struct LoadedScenario {
  Scenario scenario;
  std::vector<std::string> optional_faults = {};  // added by default, so they need not fire
  bool lacks_env_file = false;  // the request's made-up secrets were used instead of that file
};

// All five stages. Blocks: secrets get a trial run, and a script of requests is run.
LoadedScenario load_scenario(const ScenarioFile& file, const LoadRequest& request,
                             const DriverContext& context);

// The same in two steps, for a caller that loads one file with many settings.
Draft read_draft(const ScenarioFile& file, const LoadRequest& request,
                 const DriverContext& context);
LoadedScenario load_draft(const Draft& draft, const LoadRequest& request);
// The warnings about doubtful fields of a loaded scenario, which load_scenario() gives by itself.
void warn_of_doubts(const Scenario& scenario, const Draft& draft, const LoadRequest& request,
                    const DriverContext& context);

// Like load_draft(), but it does not look for the scenario's programs, images and secrets, and
// runs no file of requests.
LoadedScenario complete_draft(const Draft& draft, const LoadRequest& request);

// The draft of `seedbed exec`: one node of the protocol `servers`, whose command the caller sets.
Draft draft_of_exec(const DriverContext& context);

// The form in which a reproducer keeps a request's settings, command, level and images, and the
// request that this form stands for.
std::vector<std::string> stored_settings(const LoadRequest& request);
LoadRequest request_of_stored_settings(const std::vector<std::string>& settings);

}  // namespace seedbed
