#include "sim/os/process/host/built_files.h"

#include <fstream>

#include "sim/os/process/host/host_view.h"

namespace seedbed {

std::string to_text(const BuiltFiles& files) {
  std::string text = files.project + '\0';
  for (const std::string& path : files.removed) text += path + '\0';
  return text;
}

std::optional<BuiltFiles> read_built_files(const std::string& folder) {
  std::ifstream index(host_view().content_of(index_of_built_files(folder)), std::ios::binary);
  BuiltFiles files;
  if (!std::getline(index, files.project, '\0')) return std::nullopt;
  for (std::string path; std::getline(index, path, '\0');) files.removed.push_back(path);
  return files;
}

}  // namespace seedbed
