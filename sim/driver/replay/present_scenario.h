// The link from a reproducer of users' programs to the scenario that it was recorded from.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "sim/driver/load/loader.h"
#include "sim/explore/reproducer/reproducer.h"

namespace seedbed {

// The scenario's file as it is now, with the recorded changes. Nothing if the reproducer does not
// say which file and changes those were, or if the file is gone. Throws ConfigError if the scenario
// is invalid or its programs are missing.
std::optional<LoadedScenario> present_scenario(const Reproducer& reproducer,
                                               const DriverContext& context);

// A sentence for the user if the reproducer's own scenario is not, or may not be, the present one.
// Otherwise empty.
std::string remark_on_scenario(const Reproducer& reproducer, const DriverContext& context);

// False if another revision of Seedbed may have recorded it.
bool is_of_this_seedbed(const Reproducer& reproducer, const DriverContext& context);

// Whether the user has changed the scenario since the recording. Other defaults of Seedbed are no
// such change. It is unknown if a reproducer of another revision has no ScenarioOrigin::written.
enum class ScenarioEdit : uint8_t { kNone, kEdited, kUnknown };
ScenarioEdit edit_of_scenario(const Reproducer& reproducer, const Scenario& present,
                              const DriverContext& context);

// The values that the programs of a Compose file get in place of secrets.
Variables made_up_secrets_of(const Scenario& scenario);

// If `present` was loaded without one of its env files, its roles get the variables that they had
// in `recorded` and lack now. Returns their names.
std::set<std::string> replace_env_file(const Scenario& recorded, LoadedScenario& present);

}  // namespace seedbed
