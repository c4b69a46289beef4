// The keys of a service, and what a simulation does with each, as in docs/reference/compose.md.
#pragma once

#include "sim/programs/compose/tree.h"

namespace seedbed::compose_file {

// Throws ConfigError if `service` has a key that the specification lacks.
void require_service_keys(const Tree& service);

// Throws ConfigError if `service` has a key that cannot be honoured. Adds a warning for each key
// that the service runs without, such as a limit, a privilege or a device.
void check_service_keys(const Tree& service, Warnings& warnings);

// Adds the warning that `what` is not simulated.
void warn_of_difference(const Place& place, std::string_view what, Warnings& warnings);

// Throws if `x-seedbed` is misspelt, or stands where nothing reads it.
void check_extension_keys(const Tree& project);

// `option` is an item of `security_opt`.
bool forbids_new_privileges(std::string_view option);

}  // namespace seedbed::compose_file
