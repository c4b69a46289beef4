// Census: the files of this machine that a bundle must hold, for the uses that runs have made.
//
//   HostUses uses;
//   view->uses = &uses;
//   replay(runner, reproducer);
//   const Census census = take_census(uses, {});
#pragma once

#include <sys/stat.h>

#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/os/image/image.h"
#include "sim/os/process/host/host_view.h"

namespace seedbed::container {

struct Census {
  struct Entry {
    struct stat status {};  // with a mode of 0 if there is no such file
    std::string target;     // of a symbolic link
    bool is_read = false;
    bool is_listed = false;
    bool is_program = false;
  };

  std::map<std::string, Entry> files;  // by a path whose folder is canonical
  PackedImages images;
  std::set<std::string> read_in_images;  // the contents, as PackedFile has them
  Variables variables;
  std::string ready_scenarios;
};

// Each of the `included` files is read, and each such folder with all that lies below it. Throws
// ConfigError past the limits of a bundle.
Census take_census(const HostUses& uses, const std::vector<std::string>& included,
                   PackedImages images);

}  // namespace seedbed::container
