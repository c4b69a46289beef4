#include "tools/cli/common/secret_arguments.h"

#include <fmt/format.h>

#include "sim/os/secrets/argument_secrets.h"
#include "sim/os/secrets/secrets.h"

namespace seedbed {

void name_secret_arguments(const std::vector<std::string>& arguments) {
  for (const std::string& name : note_secret_arguments(arguments)) {
    fmt::print(stderr,
               "note: an argument seems to hold a secret, so it is not stored. A replay takes it "
               "from the variable {}\n",
               name);
  }
}

std::string setting_with_secrets(const std::string& setting) {
  std::string whole = with_secrets_kept_whole(setting);
  name_secret_arguments({whole.substr(whole.find('=') + 1)});
  return whole;
}

}  // namespace seedbed
