// Files whose bytes the host keeps: its own, and the contents of private files.
#pragma once

#include <memory>

#include "sim/os/supervisor/files/file_system.h"

namespace seedbed::guest {

// These implement FileSystem::open() and FileSystem::measure().
std::shared_ptr<FileHandle> open_on_host(const Call& call, const Location& file, int flags);
StoredFile measure_on_host(const Location& file);

// Gives `inode` a content in the host's memory. `flags` are those of memfd_create(2).
void provide_memory(const Call& call, Inode& inode, uint32_t flags);

}  // namespace seedbed::guest
