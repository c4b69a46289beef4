// Secrets on Seedbed's own command line, which a shell has expanded or a user has typed.
//
//   note_secret_arguments({"./app", "--password=hunter2"});   // {"ARG_PASSWORD"}
//   concealed("--password=hunter2")                           // "--password=@secret:ARG_PASSWORD@"
#pragma once

#include <string>
#include <vector>

namespace seedbed {

// Makes concealed() replace each secret among `arguments`. One that no variable holds gets a name
// after its option, and these new names are returned.
std::vector<std::string> note_secret_arguments(const std::vector<std::string>& arguments);

}  // namespace seedbed
