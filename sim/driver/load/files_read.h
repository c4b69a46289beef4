// The files that this command has read. No output may replace one (sim/driver/files/output_file.h).
#pragma once

#include <string>

namespace seedbed {

void note_input(const std::string& path);
// For a file that the user has asked to change.
void forget_input(const std::string& path);
// Follows links.
bool is_noted_input(const std::string& path);

}  // namespace seedbed
