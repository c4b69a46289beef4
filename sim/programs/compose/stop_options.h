// A service's stop_signal and stop_grace_period, as fields of options.service.
#pragma once

#include <string_view>

#include "sim/programs/compose/role_draft.h"

namespace seedbed::compose_file {

// True for a duration of up to a day, as Go writes it.
bool is_duration(std::string_view text);

// Throws ConfigError if the period is no duration, or longer than a day.
void add_stop_options(const RoleDraft& role, Tree& options);

// Of a duration as Compose files write it. Throws ConfigError.
int64_t milliseconds_of(const Tree& duration);

}  // namespace seedbed::compose_file
