// next_definition() for a program that is built against glibc before 2.36, as a release is. Such a
// program runs with any later glibc too, so each difference is detected at run time.
#include <sys/stat.h>

#include <array>
#include <string_view>

#include "sim/core/guard/guard_door.h"

#if defined(SEEDBED_OLD_GLIBC)

namespace seedbed {
namespace {

struct SymbolVersion {
  std::string_view name;
  const char* version;
};

// Before glibc 2.36, dlsym(RTLD_NEXT) prefers a function's oldest version to its default one. For
// these guarded functions the two differ on x86-64: the oldest realpath() refuses a null buffer.
constexpr const char* kOldestGlibcVersion = "GLIBC_2.2.5";
constexpr auto kDefaultVersions = std::to_array<SymbolVersion>({
    {"glob", "GLIBC_2.27"},
    {"glob64", "GLIBC_2.27"},
    {"lio_listio", "GLIBC_2.4"},
    {"lio_listio64", "GLIBC_2.4"},
    {"nftw", "GLIBC_2.3.3"},
    {"nftw64", "GLIBC_2.3.3"},
    {"posix_spawn", "GLIBC_2.15"},
    {"posix_spawnp", "GLIBC_2.15"},
    {"pthread_cond_timedwait", "GLIBC_2.3.2"},
    {"pthread_cond_wait", "GLIBC_2.3.2"},
    {"realpath", "GLIBC_2.3"},
    {"timer_create", "GLIBC_2.3.3"},
    {"timer_delete", "GLIBC_2.3.3"},
    {"timer_getoverrun", "GLIBC_2.3.3"},
    {"timer_gettime", "GLIBC_2.3.3"},
    {"timer_settime", "GLIBC_2.3.3"},
});

// Before glibc 2.33, stat() and its relatives are not in the shared library. They are static
// wrappers of __xstat() and its relatives, and the guard's definitions displace those wrappers.
void* static_wrapper([[maybe_unused]] std::string_view name) {
#if !__GLIBC_PREREQ(2, 33)
  const auto address = [](auto function) { return reinterpret_cast<void*>(+function); };
  using Status = struct stat;
  if (name.ends_with("64")) name.remove_suffix(2);  // the same function on 64-bit processors
  if (name == "stat")
    return address([](const char* path, Status* out) { return __xstat(_STAT_VER, path, out); });
  if (name == "lstat")
    return address([](const char* path, Status* out) { return __lxstat(_STAT_VER, path, out); });
  if (name == "fstat")
    return address([](int file, Status* out) { return __fxstat(_STAT_VER, file, out); });
  if (name == "fstatat") {
    return address([](int folder, const char* path, Status* out, int flags) {
      return __fxstatat(_STAT_VER, folder, path, out, flags);
    });
  }
  if (name == "mknod") {
    return address([](const char* path, mode_t mode, dev_t device) {
      return __xmknod(_MKNOD_VER, path, mode, &device);
    });
  }
  if (name == "mknodat") {
    return address([](int folder, const char* path, mode_t mode, dev_t device) {
      return __xmknodat(_MKNOD_VER, folder, path, mode, &device);
    });
  }
#endif
  return nullptr;
}

}  // namespace

void* next_definition(const char* name) {
  void* const found = dlsym(RTLD_NEXT, name);
  if (found == nullptr) {
    void* const wrapper = static_wrapper(name);
    // In glibc 2.33, __fxstatat() and __xmknodat() have no default version.
    return wrapper != nullptr ? wrapper : dlvsym(RTLD_NEXT, name, "GLIBC_2.4");
  }
  for (const SymbolVersion& symbol : kDefaultVersions) {
    // The second condition keeps the definition of a preloaded library.
    if (symbol.name == name && found == dlvsym(RTLD_NEXT, name, kOldestGlibcVersion))
      return dlvsym(RTLD_NEXT, name, symbol.version);
  }
  return found;
}

}  // namespace seedbed

#endif
