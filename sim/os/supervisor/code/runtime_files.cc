#include "sim/os/supervisor/code/runtime_files.h"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>

#include "sim/os/supervisor/code/binary.h"
#include "sim/os/supervisor/trace/code_mappings.h"

namespace seedbed::guest {
namespace {

// True if the member `name` of one of the `entries` is among `names`.
template <class Entry>
bool has_entry_named(const std::vector<Entry>& entries, std::string_view Entry::*name,
                     const KnownRuntime::Names& names) {
  return std::ranges::any_of(names, [&](std::string_view wanted) {
    return std::ranges::find(entries, wanted, name) != entries.end();
  });
}

bool holds_runtime(const code::ElfFile& file, const KnownRuntime& runtime) {
  const auto has_section = [&](std::string_view name) { return file.section(name).size() > 0; };
  if (std::ranges::any_of(runtime.sections, has_section) ||
      std::ranges::count(runtime.sonames, file.soname()) > 0)
    return true;
  // A large file has many symbols to read.
  return !std::ranges::empty(runtime.functions) &&
         has_entry_named(file.function_symbols(), &code::Symbol::name, runtime.functions);
}

// Applies `test` to the host's file at `path`.
bool binary_passes(const std::string& path, const std::function<bool(code::Binary&)>& test) {
  bool passes = false;
  code::with_binary(path, [&](code::Binary& binary) { passes = test(binary); });
  return passes;
}

const KnownRuntime* runtime_in_file(const std::string& path, KnownRuntime::Code kind) {
  const KnownRuntime* runtime = nullptr;
  code::with_binary(path,
                    [&](const code::Binary& binary) { runtime = runtime_in(binary.file, kind); });
  return runtime;
}

}  // namespace

const KnownRuntime* code::runtime_in(const ElfFile& file, KnownRuntime::Code kind) {
  for (const KnownRuntime& runtime : known_runtimes()) {
    if (runtime.code == kind && holds_runtime(file, runtime)) return &runtime;
  }
  return nullptr;
}

bool uses_runtime(pid_t thread, const RuntimeFilter& filter) {
  const auto holds_one = [&](code::Binary& binary) {
    return std::ranges::any_of(known_runtimes(), [&](const KnownRuntime& runtime) {
      if (!filter(runtime)) return false;
      const auto [known, is_new] = binary.runtimes.try_emplace(runtime.name);
      if (is_new) known->second = holds_runtime(binary.file, runtime);
      return known->second;
    });
  };
  return std::ranges::any_of(code_mappings_of(thread), [&](const CodeMapping& mapping) {
    return !mapping.path.empty() && binary_passes(mapping.path, holds_one);
  });
}

bool is_interpreter_binary(const std::string& path) {
  return binary_passes(path, [](const code::Binary& binary) {
    return std::ranges::any_of(known_runtimes(), [&](const KnownRuntime& runtime) {
      return runtime.is_interpreter &&
             (holds_runtime(binary.file, runtime) ||
              has_entry_named(binary.file.relocations(), &code::Relocation::symbol,
                              runtime.entry_points));
    });
  });
}

bool is_library_of_interpreter(const std::string& path) {
  return std::ranges::any_of(known_runtimes(), [&](const KnownRuntime& runtime) {
    const std::string pattern = fmt::format("*/@({})/*.so?(.*)", runtime.library_folders);
    return !runtime.library_folders.empty() &&
           fnmatch(pattern.c_str(), path.c_str(), FNM_EXTMATCH) == 0;
  });
}

const KnownRuntime* runtime_without_stalls_in(const std::string& path) {
  return runtime_in_file(path, KnownRuntime::Code::kNoStalls);
}

const KnownRuntime* runtime_without_breakpoints_in(const std::string& path) {
  return runtime_in_file(path, KnownRuntime::Code::kNoBreakpoints);
}

bool is_go_test_binary(const std::string& path) {
  return binary_passes(path, [](code::Binary& binary) {
    return std::ranges::any_of(binary.go().functions(), [&](const code::GoFunction& function) {
      return binary.go().name_of(function) == "testing.(*M).Run";
    });
  });
}

}  // namespace seedbed::guest
