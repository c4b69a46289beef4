// `seedbed maelstrom`: Maelstrom's command line, with its flags, files and exit codes.
#pragma once

#include <string>
#include <vector>

namespace seedbed {

// `arguments` follow the word `maelstrom`. `called` is how the user called it, quoted for a shell:
// "tools/seedbed maelstrom", or the path of a link. Returns the exit code, and never throws.
int run_maelstrom_command(const std::vector<std::string>& arguments, const std::string& called);

}  // namespace seedbed
