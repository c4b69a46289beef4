// The files that a role gives its nodes.
#pragma once

#include <string>

#include "sim/run/scenario.pb.h"

namespace seedbed {

// The file's text or that of its template, still with placeholders. Throws std::runtime_error if
// the template cannot be read.
std::string text_of_file(const run::Scenario& data, const run::Role& role,
                         const run::RoleFile& file);

}  // namespace seedbed
