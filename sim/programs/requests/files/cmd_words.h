// The words of a command for the cmd.exe of Windows, as browsers write it.
//
//   curl ^"http://localhost/?a=1^&b=2^" ^
//     --data-raw ^"^{^\^"a^\^":1^}^"
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace seedbed::examples::files {

// True if the first line of a command shows that it is for cmd.exe.
bool is_for_cmd(std::string_view line);

// Removes one command from the beginning of `text`, and returns its words.
std::vector<std::string> take_cmd_words(std::string_view& text);

}  // namespace seedbed::examples::files
