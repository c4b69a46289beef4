// Formats commands for reports: 'append(k2,"c7.25 ")'.
#pragma once

#include <string>

#include "protocols/parts/idempotent/store.h"

namespace seedbed::idempotent {

std::string in_words(const Command& command);
// Formats an encoded command. Returns an empty string if `bytes` is malformed.
std::string command_in_words(std::string_view bytes);

}  // namespace seedbed::idempotent
