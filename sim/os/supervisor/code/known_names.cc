#include "sim/os/supervisor/code/known_names.h"

#include <algorithm>
#include <charconv>
#include <initializer_list>

namespace seedbed::guest::code {
namespace {

using Words = std::initializer_list<std::string_view>;

bool is_any(std::string_view name, Words words) {
  return std::find(words.begin(), words.end(), name) != words.end();
}

bool begins_with_any(std::string_view name, Words words) {
  return std::any_of(words.begin(), words.end(), [&](auto word) { return name.starts_with(word); });
}

bool contains_any(std::string_view name, Words words) {
  return std::any_of(words.begin(), words.end(),
                     [&](auto word) { return name.find(word) != std::string_view::npos; });
}

// "mutex" for std::mutex::lock(); empty outside of C++'s namespace std.
std::string_view name_within_std(std::string_view mangled) {
  for (const std::string_view prefix :
       {"_ZNSt3__1", "_ZNKSt3__1", "_ZNSt3_V2", "_ZNSt", "_ZNKSt", "_ZSt"}) {
    if (!mangled.starts_with(prefix)) continue;
    size_t length = 0;
    const char* end = mangled.data() + mangled.size();
    const char* name = std::from_chars(mangled.data() + prefix.size(), end, length).ptr;
    return std::string_view(name, end).substr(0, length);
  }
  return {};
}

Role role_of_cxx_or_rust(std::string_view mangled) {
  if (begins_with_any(mangled, {"_ZdlPv", "_ZdaPv"}) || mangled.ends_with("__rust_dealloc"))
    return Role::kMemory;
  const std::string_view in_std = name_within_std(mangled);
  if (in_std.starts_with("__throw_") || in_std == "terminate") return Role::kNoReturn;
  const bool is_sync =
      in_std.empty() ? contains_any(mangled, {"3std4sync", "3std6thread", "3std3sys4sync",
                                              "4core4sync6atomic", "$std..sync.."})
                     : contains_any(in_std, {"mutex", "_lock", "lock_guard", "condition_variable",
                                             "thread", "atomic", "future", "promise", "semaphore",
                                             "latch", "barrier", "call_once"});
  return is_sync ? Role::kSync : Role::kOther;
}

}  // namespace

Role role_of_symbol(std::string_view mangled) {
  if (begins_with_any(mangled, {"_Z", "_R"})) return role_of_cxx_or_rust(mangled);
  if (begins_with_any(mangled, {"pthread_", "sem_", "mtx_", "cnd_", "thrd_", "__cxa_guard_",
                                "__atomic_", "__tsan_atomic"}) ||
      (mangled.starts_with("PyThread_") && contains_any(mangled, {"lock"})))
    return Role::kSync;
  if (is_any(mangled, {"memcpy", "memmove", "memset", "__memcpy_chk", "__memmove_chk",
                       "__memset_chk", "free", "realloc", "__rust_dealloc"}))
    return Role::kMemory;
  if (is_any(mangled,
             {"abort", "exit", "_exit", "_Exit", "__assert_fail", "__stack_chk_fail", "longjmp",
              "siglongjmp", "__longjmp_chk", "__cxa_throw", "__cxa_rethrow", "_Unwind_Resume"}))
    return Role::kNoReturn;
  return Role::kOther;
}

Role role_of_go_function(std::string_view name) {
  if (begins_with_any(
          name, {"sync.", "sync/atomic.", "internal/sync.", "runtime.chansend", "runtime.chanrecv",
                 "runtime.chanlen", "runtime.select", "runtime.closechan", "runtime.newproc"}))
    return Role::kSync;
  if (begins_with_any(name, {"runtime.map", "runtime.memmove", "runtime.typedmemmove",
                             "runtime.typedslicecopy", "runtime.memclr", "runtime.growslice"}))
    return Role::kMemory;
  return Role::kOther;
}

bool is_runtime_library(std::string_view soname) {
  return begins_with_any(
      soname,
      {"ld-linux", "ld-musl", "libc.", "libm.", "libmvec.", "libpthread.", "libdl.", "librt.",
       "libgcc_s.", "libasan.", "libhwasan.", "liblsan.", "libtsan.", "libubsan.", "libclang_rt."});
}

// Sanitizers, cgo, and the parts of a static C library that its names give away.
bool is_runtime_symbol(std::string_view mangled) {
  return contains_any(mangled, {"__sanitizer", "__asan", "__lsan", "__msan", "__tsan", "__ubsan",
                                "__intercept"}) ||
         begins_with_any(
             mangled, {"x_cgo_", "_cgo_sys_", "_cgo_wait_", "_dl_", "__libc_", "_IO_", "__pthread_",
                       "___pthread_", "__nptl_", "__lll_", "__futex_", "_Unwind_"}) ||
         is_any(mangled, {"start_thread", "create_thread", "_int_malloc", "_int_free"});
}

// Only the runtime's assembly has names without a package.
bool is_go_runtime_function(std::string_view name) {
  return !contains_any(name, {"."}) ||
         begins_with_any(name,
                         {"runtime.", "runtime/internal/", "runtime/cgo.", "internal/runtime/",
                          "syscall.", "internal/syscall/", "internal/abi.", "internal/bytealg.",
                          "internal/chacha8rand.", "internal/cpu."});
}

bool is_library_source(std::string_view path) {
  const auto has = [&](std::string_view part) { return path.find(part) != std::string_view::npos; };
  return path.starts_with("/rustc/") || has("/rustlib/src/") || (has("/include/") && has("/c++/"));
}

bool is_source_of_any_library(std::string_view path) {
  return is_library_source(path) ||
         begins_with_any(
             path, {"/usr/include/", "/usr/local/include/", "/usr/lib/gcc/", "/rust/deps/"}) ||
         contains_any(path, {"/registry/src/", "/git/checkouts/", "/vendor/", "/_deps/",
                             "/vcpkg_installed/", "/.conan2/", "/runtime/cgo/"});
}

bool is_standard_library(std::string_view soname) {
  return is_runtime_library(soname) ||
         begins_with_any(soname, {"libstdc++.", "libc++.", "libc++abi.", "libstd-"});
}

bool is_symbol_of_standard_library(std::string_view mangled) {
  return begins_with_any(mangled, {"_ZSt", "_ZNSt", "_ZNKSt", "_ZNSa", "_ZN9__gnu_cxx",
                                   "_ZNK9__gnu_cxx", "__rust_", "__rdl_"});
}

bool is_function_of_standard_library(std::string_view name) {
  // In "<str as core::fmt::Display>::fmt", only a type with a path can be the program's.
  if (const size_t as = name.find(" as "); as != name.npos && name.find("::") > as)
    name.remove_prefix(as + std::string_view(" as ").size());
  name.remove_prefix(std::min(name.find_first_not_of("<&"), name.size()));
  return begins_with_any(name, {"std::", "core::", "alloc::", "hashbrown::", "__rustc"});
}

bool is_go_sync_function(std::string_view name) {
  return name.starts_with("sync.") || name.starts_with("sync/") ||
         name.starts_with("internal/sync.");
}

}  // namespace seedbed::guest::code
