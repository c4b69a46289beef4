// A query is an instruction by which a program asks about its processor: cpuid or xgetbv. Not every
// host can trap the first, and none the second. So the supervisor changes the last byte of each
// query in the mapped code of files. That makes it a privileged instruction, which raises SIGSEGV.
//
// Generated code keeps its queries.
#pragma once

#include <cstdint>
#include <string>

#include "sim/os/supervisor/trace/code_mappings.h"
#include "sim/os/supervisor/trace/tracee.h"

namespace seedbed::guest {

// `mapping` is new in the memory of the stopped `tracee`.
void trap_queries(const Tracee& tracee, const CodeMapping& mapping);
// What trap_queries() makes of the `bytes` at `offset` in the host's file at `path`.
std::string with_trapped_queries(std::string bytes, const std::string& path, uint64_t offset);
// If a query has raised SIGSEGV, executes it for the virtual processor and returns true.
bool answer_query(Tracee& tracee);

}  // namespace seedbed::guest
