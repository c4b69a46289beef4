// Recognises the files of known runtimes by their sections, sonames and symbols. The name of a file
// never matters.
//
//   uses_runtime(thread, &KnownRuntime::prints_stacks_on_quit)
//   is_interpreter_binary("/opt/copy_of_node")    // true
#pragma once

#include <sys/types.h>

#include <functional>
#include <string>

#include "sim/os/process/runtimes.h"

namespace seedbed::guest {

using RuntimeFilter = std::function<bool(const KnownRuntime&)>;

// True if the live process of the host's `thread` has loaded a runtime that `filter` accepts.
bool uses_runtime(pid_t thread, const RuntimeFilter& filter);

// True if the host's file at `path` holds or launches an interpreter or a virtual machine.
bool is_interpreter_binary(const std::string& path);
// True if a program knows a shared library in the folders of an interpreter under that `path`.
bool is_library_of_interpreter(const std::string& path);
// The runtime in the host's file at `path` whose own code gets no stalls; null if there is none.
const KnownRuntime* runtime_without_stalls_in(const std::string& path);
// The same for a runtime that gets no breakpoints at all.
const KnownRuntime* runtime_without_breakpoints_in(const std::string& path);
// True if the host's file at `path` is a Go program that runs tests.
bool is_go_test_binary(const std::string& path);

namespace code {

class ElfFile;

// A runtime in `file` whose code is of that `kind`; null if there is none.
const KnownRuntime* runtime_in(const ElfFile& file, KnownRuntime::Code kind);

}  // namespace code
}  // namespace seedbed::guest
