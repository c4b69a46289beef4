// What the native build of a suite has changed in the project, apart from its build folders. The
// host's project stays as it was, and the tests see these changes over it. They are in a folder:
//
//   files/   the written files, at their paths within the project
//   index    the project's path and the removed paths, each ending in a zero byte
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace seedbed {

struct BuiltFiles {
  std::string project;                    // canonical
  std::vector<std::string> removed = {};  // relative to it
};

inline std::string written_files_in(const std::string& folder) { return folder + "/files"; }
inline std::string index_of_built_files(const std::string& folder) { return folder + "/index"; }

// The content of the index.
std::string to_text(const BuiltFiles& files);
// Reads the index through host_view(). Nothing if it is gone.
std::optional<BuiltFiles> read_built_files(const std::string& folder);

}  // namespace seedbed
