// Reading a file of the host, for callers that take a failure to mean an empty or unreadable file.
#pragma once

#include <cerrno>
#include <fstream>
#include <string>

#include "sim/core/host/shortage.h"

namespace seedbed::guest {

// Notes it if a shortage of the host keeps the file from being opened.
inline std::ifstream read_from_host(const std::string& path) {
  std::ifstream stream(path, std::ios::binary);
  if (!stream) note_host_error(errno);
  return stream;
}

}  // namespace seedbed::guest
