// Keeps code tables in $XDG_CACHE_HOME/seedbed/code, or else in ~/.cache/seedbed/code. Processes
// may share the folder. A folder that is damaged or cannot be written only costs time.
//
//   if (!load_table(hash)) store_table(decode(file));
#pragma once

#include <optional>
#include <string>

#include "sim/os/supervisor/code/code_table.h"

namespace seedbed::guest::code {

std::optional<CodeTable> load_table(const std::string& hash);
// Also removes the oldest tables, if there are more than 1,000 or they take more than 512 MiB.
void store_table(const CodeTable& table);

}  // namespace seedbed::guest::code
