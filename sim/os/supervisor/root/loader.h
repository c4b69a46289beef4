// Dynamically linked programs in a tree with its own root. The kernel would look for their loader
// among the host's files. So it executes the tree's loader, with the program's arguments, and the
// supervisor then does what the kernel has left out: it maps the program and describes it in the
// auxiliary vector.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "sim/os/supervisor/kernel.h"

namespace seedbed::guest {

// The path in the PT_INTERP of an ELF `file`; empty if it has none. Throws CallError.
std::string loader_named_by(const Location& file);

// Where that path is, in the file and in memory. `file` must have one.
struct LoaderPlace {
  uint64_t offset = 0;
  int64_t distance_from_entry = 0;
};
LoaderPlace place_of_loader_name(const Location& file);

// Maps `file` into a thread that is about to run the first instruction of `loader`, and has its
// vDSO. Returns the new values of the auxiliary vector, by type. Throws ChildFailure.
std::map<uint64_t, uint64_t> map_program(Kernel& kernel, Tracee& tracee, const Location& file,
                                         const Location& loader);

}  // namespace seedbed::guest
