// The folder in which code tables and images are kept between commands.
#pragma once

#include <cstdlib>
#include <filesystem>

namespace seedbed {

// $XDG_CACHE_HOME, or else ~/.cache. Empty if neither that variable nor HOME is an absolute path.
inline std::filesystem::path user_cache_folder() {
  const char* const cache = std::getenv("XDG_CACHE_HOME");
  if (cache != nullptr && cache[0] == '/') return cache;
  const char* const home = std::getenv("HOME");
  return home != nullptr && home[0] == '/' ? std::filesystem::path(home) / ".cache" : "";
}

}  // namespace seedbed
