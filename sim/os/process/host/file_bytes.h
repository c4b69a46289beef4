// Reads a whole file of the host.
//
//   const std::string status = file_bytes("/proc/self/status").value_or("");
#pragma once

#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>
#include <string>

namespace seedbed {

// Nothing if the file cannot be opened or read to its end; `errno` then says why.
inline std::optional<std::string> file_bytes(const std::filesystem::path& path) {
  std::ifstream file(path, std::ios::binary);
  std::ostringstream bytes;
  if (file.peek() == EOF) return file.is_open() && !file.bad() ? std::optional("") : std::nullopt;
  if (!(bytes << file.rdbuf())) return std::nullopt;
  return std::move(bytes).str();
}

}  // namespace seedbed
