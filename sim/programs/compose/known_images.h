// The official images that programs of the host replace by default: postgres, redis,
// mariadb and mysql, and those of broker_images.h.
#pragma once

#include <map>
#include <string>

#include "sim/programs/compose/role_draft.h"

namespace seedbed::compose_file {

// If the service has such an image, does what its entry point would do, and sets `is_known_image`.
// Throws ConfigError.
void stand_in_for_known_image(RoleDraft& role, Warnings& warnings);

// A command that reaches the database of such a service from its own node. Empty if it has none.
Words sql_client_of(const Service& service);

// As broker_client_of().
Words client_of_broker_image(const Service& service);

// True if `word`, as the first of a command of `service`, runs the program `name` that an official
// image has in /usr/local/bin, and not a file of the user's.
bool runs_program_of_image(const Service& service, const std::string& word, const char* name);

// The files of sim/programs/compose/scripts, by name. Scenarios hold their text, so a change to
// more than their comments makes `regress` see another scenario in each reproducer with such a
// database.
std::map<std::string, std::string> image_scripts();

}  // namespace seedbed::compose_file
