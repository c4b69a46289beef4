// Every function of the C library has been decided about: it is guarded, or
// tests/engine/core/c_library.txt says why not. The guard's own functions are those that this
// program has under the same names.
#include <dlfcn.h>
#include <fnmatch.h>
#include <gnu/libc-version.h>
#include <gtest/gtest.h>
#include <link.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <fstream>
#include <map>
#include <set>
#include <sstream>

#include "sim/core/guard.h"
#include "sim/core/sanitizers.h"
#include "sim/core/scheduler.h"
#include "tests/places/places.h"

namespace seedbed {
namespace {

struct Symbol {
  std::string name;  // with its version, if it has one
  uintptr_t value = 0;
};

// Functions that `nm` finds.
std::vector<Symbol> functions_in(const std::string& arguments) {
  std::vector<Symbol> symbols;
  FILE* list = popen(("nm --defined-only " + arguments).c_str(), "r");
  if (list == nullptr) return symbols;
  unsigned long long value = 0;
  char kind = 0;
  char name[4096];
  while (std::fscanf(list, "%llx %c %4095s", &value, &kind, name) == 3) {
    if (std::string_view("TWi").find(kind) == std::string_view::npos) continue;
    symbols.push_back({.name = name, .value = static_cast<uintptr_t>(value)});
  }
  pclose(list);
  return symbols;
}

// The C library's functions that a program can link with.
std::set<std::string> c_library() {
  Dl_info info{};
  EXPECT_NE(dladdr(reinterpret_cast<void*>(&gnu_get_libc_version), &info), 0);
  std::set<std::string> names;
  for (const Symbol& symbol : functions_in(std::string("-D ") + info.dli_fname)) {
    const size_t version = symbol.name.find("@@");
    if (version == std::string::npos || symbol.name.ends_with("PRIVATE")) continue;
    names.insert(symbol.name.substr(0, version));
  }
  return names;
}

// The addresses of the guarded functions, by name.
std::map<std::string, uintptr_t> guarded() {
  uintptr_t base = 0;
  dl_iterate_phdr(
      [](dl_phdr_info* program, size_t, void* result) {
        *static_cast<uintptr_t*>(result) = program->dlpi_addr;
        return 1;  // the program is the first
      },
      &base);
  const std::set<std::string> known = c_library();
  std::map<std::string, uintptr_t> own;
  for (const Symbol& symbol : functions_in("/proc/" + std::to_string(getpid()) + "/exe")) {
    if (known.contains(symbol.name)) own.emplace(symbol.name, base + symbol.value);
  }
  return own;
}

std::vector<std::string> excused() {
  std::ifstream file(repository() + "/tests/engine/core/c_library.txt");
  std::vector<std::string> patterns;
  for (std::string line; std::getline(file, line);) {
    if (!line.starts_with("  ")) continue;
    std::istringstream words(line);
    for (std::string word; words >> word;) patterns.push_back(word);
  }
  return patterns;
}

class GuardTable : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!Guard::available()) GTEST_SKIP() << "this program has no guard";
    if (sanitizers::kAddress) GTEST_SKIP() << "the sanitizer has functions of the same names";
  }
};

TEST_F(GuardTable, HasADecisionForEveryFunctionOfTheCLibrary) {
  const std::set<std::string> functions = c_library();
  ASSERT_GT(functions.size(), 2000u) << "nm is there, and reads it";
  const auto own = guarded();
  const std::vector<std::string> patterns = excused();
  std::string undecided;
  for (const std::string& name : functions) {
    const bool harmless = std::any_of(
        patterns.begin(), patterns.end(),
        [&](const std::string& pattern) { return fnmatch(pattern.c_str(), name.c_str(), 0) == 0; });
    if (!harmless && !own.contains(name)) undecided += name + " ";
  }
  EXPECT_EQ(undecided, "") << "guard them (sim/core/guard/guard_doors.cc), or say in "
                              "tests/engine/core/c_library.txt why not";
  for (const std::string& pattern : patterns) {
    EXPECT_FALSE(own.contains(pattern)) << pattern << " is guarded, and excused as well";
  }
}

// Functions that return a value, wait or never return have their own tests in guard_test.cc.
const std::set<std::string>& with_own_answers() {
  static const std::set<std::string> kNames{"time",
                                            "clock",
                                            "gettimeofday",
                                            "clock_gettime",
                                            "timespec_get",
                                            "times",
                                            "getrusage",
                                            "localtime",
                                            "localtime_r",
                                            "mktime",
                                            "timelocal",
                                            "ctime",
                                            "ctime_r",
                                            "sleep",
                                            "usleep",
                                            "nanosleep",
                                            "clock_nanosleep",
                                            "rand",
                                            "random",
                                            "drand48",
                                            "lrand48",
                                            "mrand48",
                                            "srand",
                                            "srandom",
                                            "srand48",
                                            "getrandom",
                                            "getentropy",
                                            "arc4random",
                                            "arc4random_buf",
                                            "arc4random_uniform",
                                            "getenv",
                                            "secure_getenv",
                                            "sysconf",
                                            "exit",
                                            "_exit",
                                            "_Exit",
                                            "quick_exit",
                                            "pthread_exit",
                                            "thrd_exit",
                                            "execl",
                                            "execle",
                                            "execlp",
                                            "pthread_mutex_lock",
                                            "pthread_mutex_timedlock",
                                            "pthread_mutex_clocklock",
                                            "pthread_rwlock_rdlock",
                                            "pthread_rwlock_timedrdlock",
                                            "pthread_rwlock_clockrdlock",
                                            "pthread_rwlock_wrlock",
                                            "pthread_rwlock_timedwrlock",
                                            "pthread_rwlock_clockwrlock",
                                            "pthread_spin_lock",
                                            "mtx_lock",
                                            "mtx_timedlock",
                                            "sem_wait",
                                            "sem_timedwait",
                                            "sem_clockwait",
                                            "pthread_mutex_unlock",
                                            "pthread_once",
                                            "__assert_fail"};
  return kNames;
}

TEST_F(GuardTable, EveryOtherDoorFailsInARunWhateverItIsAsked) {
  const auto own = guarded();
  Choices choices{1};
  StackPool stacks;
  Scheduler scheduler{choices, stacks, {}};
  TaskGroup group{scheduler, "n1"};
  std::string open;
  size_t closed = 0;
  scheduler.spawn(group, "main", [&] {
    for (const auto& [name, address] : own) {
      if (with_own_answers().contains(name)) continue;
      errno = 0;
      using Word = long;
      using Door = Word (*)(Word, Word, Word, Word, Word, Word, Word, Word);
      (void)reinterpret_cast<Door>(address)(0, 0, 0, 0, 0, 0, 0, 0);  // NOLINT
      errno == EACCES ? void(++closed) : void(open += name + " ");
    }
  });
  EXPECT_EQ(scheduler.run(), RunEnd::kRefused);
  group.kill();
  EXPECT_EQ(open, "");
  EXPECT_GT(closed, 600u);
}

}  // namespace
}  // namespace seedbed
