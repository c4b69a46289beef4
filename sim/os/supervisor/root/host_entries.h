// The files that lie below a node's own: those of the host or a bundle, in a closed environment at
// other paths. All paths have a canonical folder. The functions throw CallError.
#pragma once

#include <map>
#include <string>

#include "sim/os/process/host/closed_environment.h"
#include "sim/os/process/host/host_view.h"
#include "sim/os/supervisor/file_tree.h"

namespace seedbed::guest {

class CallLog;

// Completes `location` by what the host has at its host_path().
Location on_host(Location location);
void list_on_host(const std::string& directory, std::map<std::string, mode_t>& listing);

// The same in a closed environment. The project's real path is a link to its fixed one. Unless
// `is_shared`, its files have one time and the usual modes, and Python's caches are absent.
Location on_closed_host(const ClosedEnvironment& closed, std::string path, bool is_shared);
void list_on_closed_host(const ClosedEnvironment& closed, const std::string& directory,
                         std::map<std::string, mode_t>& listing);

// The host's file `source`, as a mount or a copy shows it at `path`. `closed` may be null.
Location shown_at(const std::string& path, const std::string& source,
                  const ClosedEnvironment* closed);
// Returns false if `source` is no folder.
bool list_source(const std::string& source, const ClosedEnvironment* closed,
                 std::map<std::string, mode_t>& listing);

// Call it before the bytes of a file without an inode are used. `log` may be null. Notes a shortage
// and throws if a bundle has only the file's attributes.
void note_use_of_content(const Location& file, CallLog* log);

}  // namespace seedbed::guest
