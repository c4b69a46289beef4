// PackedHost: the files and variables of another machine, as a bundle has stored them. They replace
// this machine's, also below the mounts of a container image. Only /dev stays the real one.
//
//   use_host(packed, own_inputs(scenario));
//   tree.resolve("/usr/bin/python3", Follow::kYes, {}).host_path()   // a file in the cache
#pragma once

#include <map>
#include <set>
#include <string>

#include "sim/os/process/host/host_view.h"
#include "sim/os/supervisor/root/root_files.h"

namespace seedbed::guest {

// An executable that the kernel loads as it did on the other machine, to the same addresses. The
// kernel would look for a program's loader among the real files. So it executes a copy in which the
// loader's path begins with a short relative name, and the supervisor restores the path in memory.
struct PackedProgram {
  std::string name;  // in PackedHost::program_folder
  // The rest is empty for a program without a loader.
  std::string copy = {};            // the file of that name
  std::string replaced_bytes = {};  // of the loader's path
  int64_t distance_from_entry = 0;  // of those bytes
  std::string loader_path = {};     // canonical
  std::string loader_content = {};
};

class PackedHost : public HostView {
 public:
  std::optional<std::string> canonical(const std::string& path) const override;
  mode_t mode_of(const std::string& path) const override;
  bool is_executable(const std::string& path) const override;
  std::string content_of(const std::string& path) const override;
  std::vector<std::string> names_in(const std::string& folder, size_t limit,
                                    std::error_code& error) const override;
  uint64_t key_of_files() const override;
  bool is_packed() const override { return true; }

  // Null unless the present view is a bundle that decides about `path`, whose folder is canonical.
  static const PackedHost* for_path(const std::string& path);
  static const PackedHost* active();

  // Completes `location` by the entry at `path`.
  void locate(const std::string& path, Location& location) const;
  // Null if the kernel cannot load `file` by itself.
  const PackedProgram* program_of(const Location& file) const;

  PackedFiles files;
  std::set<std::string> absent;  // the paths that the other machine was found to lack
  std::set<std::string> listed;  // the folders whose entries are all in `files`
  std::map<std::string, PackedProgram> programs;  // by their content
  std::string program_folder;                     // the kernel's working directory

  // What runs have asked for in vain.
  mutable std::set<std::string> unknown_paths;  // they count as absent
  mutable std::set<std::string> withheld_paths;

 private:
  bool is_unknown(const std::string& path) const;
  const PackedFile* follow(const std::string& path) const;
};

// The type of the entry at `path` in the present view, without following a link; 0 if it has none.
mode_t type_on_host(const std::string& path);

}  // namespace seedbed::guest
