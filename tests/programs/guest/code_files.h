// A fixture for the readers of ELF files, with a cache folder of its own.
#pragma once

#include <cstdlib>
#include <string>

#include "tests/programs/guest/bench.h"

namespace seedbed::guest {

class CodeFiles : public Supervised {
 protected:
  CodeFiles() {
    if (const char* cache = std::getenv(kVariable)) users_cache_ = cache;
    ::setenv(kVariable, shell.path("cache").c_str(), 1);
  }
  ~CodeFiles() override { ::setenv(kVariable, users_cache_.c_str(), 1); }

  // Runs `command`, which writes the file `a.out`, and returns that file's path.
  std::string build(const std::string& command) {
    // Go keeps its compiled packages in the user's cache.
    const Ran built = shell.run("export XDG_CACHE_HOME='" + users_cache_ + "'; " + command);
    EXPECT_EQ(built.code, 0) << command << '\n' << built.err;
    return shell.path("a.out");
  }

 private:
  static constexpr const char* kVariable = "XDG_CACHE_HOME";
  std::string users_cache_;
};

}  // namespace seedbed::guest
