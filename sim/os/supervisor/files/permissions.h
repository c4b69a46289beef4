// Who may do what with a file, as in path_resolution(7). The functions `require_*` throw CallError.
//
// The user with which a node starts owns the host's files, and may change them whatever their mode,
// because the changes are private. Every user may read what the host lets Seedbed read.
#pragma once

#include <unistd.h>

#include "sim/os/supervisor/files/file_system.h"

namespace seedbed::guest {

struct FileOwner {
  uint32_t user = 0;
  uint32_t group = 0;
};
FileOwner owner_of(const Call& call, const Location& file);
void set_owner(const Call& call, FileOwner owner, Attributes& attributes);
// True for the owner, and for root.
bool acts_as_owner(const Call& call, const Location& file);

// `wanted` has the bits R_OK, W_OK and X_OK.
bool may_access(const Call& call, const Credentials& who, const Location& file, int wanted);
void require_access(const Call& call, const Location& file, int wanted);
// Devices, sockets and FIFOs can be written even in a read-only mount.
void require_writable_mount(const Call& call, const Location& file);
// For a call that adds, replaces or removes the name of `file`, which may be absent.
void require_change_of_name(const Call& call, const Location& file);

// The mode and attributes of a file that the caller creates in `directory`.
NewFile new_file_in(const Call& call, const Location& directory, mode_t mode);
// `mode` after a write or a change of the owner has cleared its set-id bits.
mode_t without_set_id(mode_t mode);

}  // namespace seedbed::guest
