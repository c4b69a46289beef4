#include "sim/os/process/runtimes.h"

#include <algorithm>
#include <string>

namespace seedbed {
namespace {

// Asks whether the machine has IPv6. A node without a network refuses it.
constexpr std::string_view kIpv6Probe = "socket(AF_INET6)";

// The hashes of runs depend on the variables and on the code that gets breakpoints. After a change
// to that code, raise kTableVersion in sim/os/supervisor/code/table_store.cc.
constexpr KnownRuntime kKnownRuntimes[] = {
    {.name = "Go",
     .sections = {".go.buildinfo", ".gopclntab"},
     // With one processor, Go goes to sleep within microseconds instead of 10 ms.
     .processors_variable = "GOMAXPROCS",
     .routine_calls = {kIpv6Probe},
     .panic_prefixes = {"panic: ", "fatal error: ", "SIGSEGV: ", "SIGABRT: "},
     .panic_status = 2,
     .prints_stacks_on_quit = true,
     // With GODEBUG=fips140=on, a program hashes their code.
     .packages_without_breakpoints = {"crypto/internal/fips140"}},
    {.name = "the JVM",
     .sonames = {"libjvm.so"},
     .entry_points = {"JLI_Launch"},
     .routine_calls = {kIpv6Probe},
     .compiler_threads = {"C1 CompilerThre", "C2 CompilerThre", "JVMCI-native Co"},
     .panic_prefixes = {"Exception in thread "},
     .prints_stacks_on_quit = true,
     .missing_module_phrases = {"java.lang.ClassNotFoundException: "},
     .code = KnownRuntime::Code::kNoStalls,
     .is_interpreter = true,
     .library_folders = "jvm|*jdk*/lib"},
    {.name = "V8",
     // v8::V8::GetVersion(); and Node-API, which a stripped host of V8 still exports.
     .functions = {"_ZN2v82V810GetVersionEv", "napi_create_function"},
     .entry_points = {"_ZN4node5StartEiPPc"},
     .routine_calls = {"io_uring_setup", kIpv6Probe},
     .has_unnamed_compilers = true,
     .panic_prefixes = {"FATAL ERROR: "},
     .missing_module_phrases = {"MODULE_NOT_FOUND", "Error: Cannot find module '"},
     .code = KnownRuntime::Code::kNoBreakpoints,
     .is_interpreter = true},
    {.name = "CPython",
     .functions = {"Py_Initialize"},
     .entry_points = {"Py_BytesMain", "Py_Main"},
     .variables = {"PYTHONHASHSEED=0", "PYTHONDONTWRITEBYTECODE=1"},
     // The idle workers of OpenBLAS, which NumPy loads, would spin on rdtsc, and each read of that
     // counter is a trap.
     .supervised_variables = {"OPENBLAS_NUM_THREADS=1"},
     .routine_calls = {kIpv6Probe},
     .switch_interval = std::chrono::milliseconds(5),
     .panic_prefixes = {"Fatal Python error: "},
     .missing_module_phrases = {"ModuleNotFoundError: No module named ", "python: No module named ",
                                "python3: No module named "},
     .is_interpreter = true,
     .library_folders = "lib?(64)/python[0-9]*"},
    {.name = "Rust",
     .functions = {"rust_eh_personality"},
     .unsupervised_variables = {"TOKIO_WORKER_THREADS=1"},
     .panic_phrases = {" panicked at "},
     .panic_status = 101},
    {.name = ".NET",
     .sonames = {"libcoreclr.so", "libclrjit.so"},
     .routine_calls = {kIpv6Probe},
     .panic_prefixes = {"Unhandled exception. "},
     .code = KnownRuntime::Code::kNoStalls,
     .is_interpreter = true,
     .library_folders = "Microsoft.NETCore.App|host/fxr"},
    {.name = "another interpreter",
     .functions = {"perl_run", "ruby_run_node", "php_module_startup", "Tcl_MainEx", "mono_main",
                   "pypy_main_startup", "erl_start"},
     .entry_points = {"perl_run", "ruby_run_node", "Tcl_MainEx", "pypy_main_startup"},
     .missing_module_phrases = {"cannot load such file -- ", " in @INC (you may need to install"},
     .is_interpreter = true,
     .library_folders = "lib/ruby"}};

}  // namespace

bool KnownRuntime::shows_panic(std::string_view line) const {
  const auto begins = [&](std::string_view text) { return line.starts_with(text); };
  const auto has = [&](std::string_view text) { return line.find(text) != std::string_view::npos; };
  return std::ranges::any_of(panic_prefixes, begins) || std::ranges::any_of(panic_phrases, has);
}

bool KnownRuntime::tries_routinely(std::string_view call) const {
  return std::ranges::count(routine_calls, call) > 0;
}

std::span<const KnownRuntime> known_runtimes() { return kKnownRuntimes; }

const KnownRuntime& go_runtime() {
  static_assert(kKnownRuntimes[0].name == "Go");
  return kKnownRuntimes[0];
}

bool lacks_module(std::string_view last_lines) {
  const auto occurs = [&](std::string_view phrase) {
    return last_lines.find(phrase) != std::string_view::npos;
  };
  return std::ranges::any_of(kKnownRuntimes, [&](const KnownRuntime& row) {
    return std::ranges::any_of(row.missing_module_phrases, occurs);
  });
}

bool may_be_routine(std::string_view call) {
  return std::ranges::any_of(kKnownRuntimes,
                             [&](const KnownRuntime& row) { return row.tries_routinely(call); });
}

Variables default_variables(ProgramLevel level, int processors) {
  Variables variables{{"TZ", "UTC"}};
  for (const KnownRuntime& row : kKnownRuntimes) {
    const KnownRuntime::Names& of_level =
        level == ProgramLevel::kSupervised ? row.supervised_variables : row.unsupervised_variables;
    for (const KnownRuntime::Names& names : {row.variables, of_level})
      apply_changes(std::vector<std::string>(names.begin(), names.end()), variables);
    if (row.processors_variable != nullptr)
      variables[row.processors_variable] = std::to_string(processors);
  }
  return variables;
}

}  // namespace seedbed
