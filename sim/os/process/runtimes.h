// KnownRuntime: what Seedbed knows about the runtime of a language. runtimes.cc has the only table
// of them, and sim/os/supervisor/code/runtime_files.h recognises their files.
//
//   default_variables(ProgramLevel::kSupervised, 4).at("GOMAXPROCS")    // "4"
//   go_runtime().shows_panic("panic: runtime error")           // true
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <span>
#include <string_view>

#include "sim/os/process/variables.h"

namespace seedbed {

struct KnownRuntime {
  // A short list that needs no heap.
  class Names {
   public:
    constexpr Names(std::initializer_list<std::string_view> names) {
      for (const std::string_view name : names) names_.at(size_++) = name;
    }
    const std::string_view* begin() const { return names_.data(); }
    const std::string_view* end() const { return names_.data() + size_; }

   private:
    std::array<std::string_view, 8> names_{};
    size_t size_ = 0;
  };

  // What an ELF file that holds the runtime gets.
  enum class Code : uint8_t {
    kOrdinary,       // breakpoints for stalls and coverage
    kNoStalls,       // breakpoints only for coverage, like the C library
    kNoBreakpoints,  // none, because the runtime would copy them with its code
  };

  // True if `line` of a program's output begins the runtime's report of a crash.
  bool shows_panic(std::string_view line) const;
  bool tries_routinely(std::string_view call) const;

  std::string_view name;

  // An ELF file holds the runtime if it has one of these sections or sonames, or defines one of
  // these functions. It is a launcher of the runtime if it imports one of the entry points.
  Names sections = {};
  Names sonames = {};
  Names functions = {};
  Names entry_points = {};

  // Defaults, as "NAME=VALUE". Every program gets them, because any may start the runtime.
  Names variables = {};
  Names supervised_variables = {};
  Names unsupervised_variables = {};
  const char* processors_variable = nullptr;  // says how many threads may run user code

  // The refused calls that the runtime tries and does without, as reports name them.
  Names routine_calls = {};

  // The names that it gives to the threads that compile hot code in the background. They run before
  // all others and never stall, or a thread that computes would never get its compiled code.
  Names compiler_threads = {};
  // Its compiler threads have no names. Instead, a thread that wakes another gives way to it.
  bool has_unnamed_compilers = false;
  // A thread waits this long for the interpreter's global lock. It then asks the holder to release
  // the lock, and begins the same wait again.
  std::chrono::milliseconds switch_interval{};

  Names panic_prefixes = {};  // of a line
  Names panic_phrases = {};   // anywhere in a line
  int panic_status = 0;       // of the exit after a panic; 0 if it has none of its own
  bool prints_stacks_on_quit = false;
  Names missing_module_phrases = {};  // in its report of a module that is not installed

  Code code = Code::kOrdinary;
  Names packages_without_breakpoints = {};
  // Code coverage leaves out an interpreter's own files, and the shared libraries in its folders.
  // Those are a pattern in the extended notation of fnmatch(3).
  bool is_interpreter = false;
  std::string_view library_folders = {};
};

std::span<const KnownRuntime> known_runtimes();
const KnownRuntime& go_runtime();

// True if the last lines of a failed program have a runtime's report of a missing module.
bool lacks_module(std::string_view last_lines);

// True if some runtime tries the refused `call` routinely.
bool may_be_routine(std::string_view call);

// The variables that make programs repeatable. The user's environment overrides them.
enum class ProgramLevel : uint8_t { kSupervised, kUnsupervised };
Variables default_variables(ProgramLevel level, int processors);

}  // namespace seedbed
