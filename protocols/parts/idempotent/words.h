// Commands in words, for people who read reports: 'append(k2,"c7.25 ")'.
#pragma once

#include <string>

#include "protocols/parts/idempotent/store.h"

namespace seedbed::idempotent {

std::string in_words(const Command& command);
// The same, from its bytes; empty if they are none.
std::string command_in_words(std::string_view bytes);

}  // namespace seedbed::idempotent
