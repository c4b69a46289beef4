#include "sim/core/guard.h"

#include <dirent.h>
#include <fcntl.h>
#include <gtest/gtest.h>
#include <spawn.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/times.h>
#include <sys/wait.h>
#include <threads.h>
#include <unistd.h>

#include <chrono>
#include <condition_variable>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <fstream>
#include <functional>
#include <mutex>
#include <random>
#include <thread>

#include "sim/core/arena/arena.h"
#include "sim/core/scheduler.h"

// What a fortified compiler makes of calls, under the names that the C library has for it.
// NOLINTBEGIN(readability-identifier-naming)
extern "C" {
int __open_2(const char* path, int flags);
int __open64_2(const char* path, int flags);
int __openat_2(int folder, const char* path, int flags);
int __openat64_2(int folder, const char* path, int flags);
int __gethostname_chk(char* name, size_t bytes, size_t room) noexcept;
}
// NOLINTEND(readability-identifier-naming)

namespace seedbed {
namespace {

// A function of the machine, and the name by which a run must refuse it.
struct Door {
  const char* name;
  std::function<void()> open;
};

std::vector<Door> doors_to_the_machine() {
  return {
      {"time", [] { (void)time(nullptr); }},
      {"clock", [] { (void)clock(); }},
      {"gettimeofday",
       [] {
         timeval now{};
         (void)gettimeofday(&now, nullptr);
       }},
      {"timespec_get",
       [] {
         timespec now{};
         (void)timespec_get(&now, TIME_UTC);
       }},
      {"clock_gettime", [] { (void)std::chrono::system_clock::now(); }},
      {"clock_gettime", [] { (void)std::chrono::steady_clock::now(); }},
      {"clock_gettime", [] { (void)std::chrono::high_resolution_clock::now(); }},
      {"sleep", [] { (void)sleep(1000); }},
      {"usleep", [] { (void)usleep(1'000'000'000); }},
      {"nanosleep", [] { std::this_thread::sleep_for(std::chrono::hours(1)); }},
      {"rand", [] { (void)rand(); }},
      {"srand", [] { srand(1); }},
      {"random", [] { (void)random(); }},
      {"drand48", [] { (void)drand48(); }},
      {"lrand48", [] { (void)lrand48(); }},
      {"mrand48", [] { (void)mrand48(); }},
      {"getrandom",
       [] {
         int number = 0;
         (void)!getrandom(&number, sizeof number, 0);
       }},
      {"getentropy",
       [] {
         int number = 0;
         (void)!getentropy(&number, sizeof number);
       }},
      {"std::random_device", [] { (void)std::random_device()(); }},
      {"getenv", [] { (void)getenv("HOME"); }},
      {"secure_getenv", [] { (void)secure_getenv("HOME"); }},
      {"setenv", [] { (void)setenv("SEEDBED_TEST", "1", 1); }},
      {"gethostname",
       [] {
         char name[64];
         (void)!gethostname(name, sizeof name);
       }},
  };
}

std::vector<Door> doors_to_processes_and_files() {
  return {
      {"getpid", [] { (void)getpid(); }},
      {"fork", [] { EXPECT_EQ(fork(), -1); }},
      {"system", [] { EXPECT_EQ(system("exit 7"), -1); }},
      {"pthread_create", [] { EXPECT_THROW(std::thread([] {}), std::system_error); }},
      {"thrd_create",
       [] {
         thrd_t thread{};
         EXPECT_NE(thrd_create(
                       &thread, [](void*) { return 0; }, nullptr),
                   thrd_success);
       }},
      {"popen", [] { EXPECT_EQ(popen("exit 7", "r"), nullptr); }},
      {"posix_spawnp",
       [] {
         pid_t child = 0;
         char* arguments[] = {nullptr};
         EXPECT_NE(posix_spawnp(&child, "true", nullptr, nullptr, arguments, nullptr), 0);
       }},
      {"execl", [] { EXPECT_EQ(execl("/bin/true", "true", nullptr), -1); }},
      {"sysconf", [] { EXPECT_EQ(sysconf(_SC_NPROCESSORS_ONLN), 1); }},
      {"get_nprocs", [] { EXPECT_EQ(std::thread::hardware_concurrency(), 1u); }},
      {"times",
       [] {
         tms used{};
         (void)times(&used);
       }},
      {"getrusage",
       [] {
         rusage used{};
         EXPECT_EQ(getrusage(RUSAGE_SELF, &used), 0);
       }},
      {"localtime",
       [] {
         const time_t when = 0;
         EXPECT_EQ(localtime(&when)->tm_hour, 0);
       }},
      {"creat", [] { EXPECT_EQ(creat("/dev/null", 0600), -1); }},
      {"mkstemp",
       [] {
         char name[] = "/tmp/seedbed-XXXXXX";
         EXPECT_EQ(mkstemp(name), -1);
       }},
      {"tmpfile", [] { EXPECT_EQ(tmpfile(), nullptr); }},
      {"opendir", [] { EXPECT_EQ(opendir("/"), nullptr); }},
      {"open", [] { EXPECT_EQ(open("/dev/urandom", O_RDONLY), -1); }},
      {"openat", [] { EXPECT_EQ(openat(AT_FDCWD, "/dev/urandom", O_RDONLY), -1); }},
      {"fopen", [] { EXPECT_EQ(fopen("/dev/urandom", "r"), nullptr); }},
      {"fopen64", [] { EXPECT_FALSE(std::ifstream("/dev/urandom").is_open()); }},
  };
}

std::vector<Door> fortified_doors() {
  return {
      {"open", [] { EXPECT_EQ(__open_2("/dev/urandom", O_RDONLY), -1); }},
      {"open64", [] { EXPECT_EQ(__open64_2("/dev/urandom", O_RDONLY), -1); }},
      {"openat", [] { EXPECT_EQ(__openat_2(AT_FDCWD, "/dev/urandom", O_RDONLY), -1); }},
      {"openat64", [] { EXPECT_EQ(__openat64_2(AT_FDCWD, "/dev/urandom", O_RDONLY), -1); }},
      {"gethostname",
       [] {
         char name[64];
         EXPECT_EQ(__gethostname_chk(name, sizeof name, sizeof name), -1);
       }},
  };
}

class GuardTest : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!Guard::available()) GTEST_SKIP() << "this program has no guard";
  }

  // How a run ends in which a task does that.
  std::string end_of_a_run_that(const std::function<void()>& body) {
    Choices choices{1};
    StackPool stacks;
    Scheduler scheduler{choices, stacks, {}};
    TaskGroup group{scheduler, "n1"};
    scheduler.spawn(group, "main", [&] { body(); });
    scheduler.run();
    group.kill();
    const bool refused = scheduler.end() == RunEnd::kRefused;
    return refused ? scheduler.end_message() : std::string(to_string(scheduler.end()));
  }
};

TEST_F(GuardTest, EveryDoorEndsTheRunAndIsNamed) {
  std::vector<Door> doors = doors_to_the_machine();
  for (Door& door : doors_to_processes_and_files()) doors.push_back(std::move(door));
  for (const Door& door : doors) {
    const std::string end = end_of_a_run_that(door.open);
    const std::string expected = std::string("the code under test called ") + door.name + " (from ";
    // Libraries differ in which of two names they call.
    const bool other_name = std::string_view(door.name) == "fopen64" &&
                            end.starts_with("the code under test called fopen (from ");
    const bool other_sleep = std::string_view(door.name) == "nanosleep" &&
                             end.starts_with("the code under test called clock_nanosleep (from ");
    EXPECT_TRUE(end.starts_with(expected) || other_name || other_sleep) << door.name << ": " << end;
  }
}

TEST_F(GuardTest, ADoorThatAFortifiedCompilerRenamedIsRefusedAsItWasWritten) {
  for (const Door& door : fortified_doors()) {
    const std::string end = end_of_a_run_that(door.open);
    const std::string expected = std::string("the code under test called ") + door.name + " (from ";
    EXPECT_TRUE(end.starts_with(expected)) << door.name << ": " << end;
  }
}

TEST_F(GuardTest, ADoorThatAFortifiedCompilerRenamedIsOpenOutsideOfRuns) {
  for (const int file : {__open_2("/dev/null", O_RDONLY), __open64_2("/dev/null", O_RDONLY),
                         __openat_2(AT_FDCWD, "/dev/null", O_RDONLY),
                         __openat64_2(AT_FDCWD, "/dev/null", O_RDONLY)}) {
    EXPECT_GE(file, 0);
    close(file);
  }
  char name[256];
  EXPECT_EQ(__gethostname_chk(name, sizeof name, sizeof name), 0);
}

TEST_F(GuardTest, EveryDoorIsOpenOutsideOfRuns) {
  EXPECT_FALSE(Guard::up());
  EXPECT_GT(time(nullptr), 1'700'000'000);
  EXPECT_GT(std::chrono::system_clock::now().time_since_epoch().count(), 0);
  (void)std::random_device()();
  EXPECT_NE(getenv("PATH"), nullptr);
  EXPECT_GT(getpid(), 1);
  bool ran = false;
  std::thread([&] { ran = true; }).join();
  EXPECT_TRUE(ran);
  EXPECT_TRUE(std::ifstream("/dev/urandom").is_open());
  EXPECT_EQ(WEXITSTATUS(system("exit 7")), 7);
  const std::string path = ::testing::TempDir() + "/guard_test_mode";
  unlink(path.c_str());
  const int file = open(path.c_str(), O_CREAT | O_WRONLY, 0600);
  ASSERT_GE(file, 0);
  close(file);
  EXPECT_EQ(access(path.c_str(), R_OK | W_OK), 0);
  unlink(path.c_str());
}

TEST_F(GuardTest, WhatPassesWordsOnPassesAllOfThem) {
  std::mutex mutex;
  std::condition_variable changed;
  bool ready = false;
  std::thread other([&] {
    const std::lock_guard<std::mutex> lock(mutex);
    ready = true;
    changed.notify_one();
  });
  std::unique_lock<std::mutex> lock(mutex);
  changed.wait(lock, [&] { return ready; });
  lock.unlock();
  other.join();
  FILE* said = popen("echo seven", "r");
  ASSERT_NE(said, nullptr);
  char word[8] = {};
  EXPECT_EQ(fread(word, 1, 5, said), 5u);
  EXPECT_STREQ(word, "seven");
  EXPECT_EQ(pclose(said), 0);
  const pid_t child = fork();
  if (child == 0) execl("/bin/sh", "sh", "-c", "exit $3", "0", "1", "2", "7", nullptr);
  int status = 0;
  EXPECT_EQ(waitpid(child, &status, 0), child);
  EXPECT_EQ(WEXITSTATUS(status), 7);
  DIR* folder = opendir("/");
  ASSERT_NE(folder, nullptr);
  EXPECT_NE(readdir(folder), nullptr);
  closedir(folder);
}

// One thread can wait for a lock only until the end of time.
TEST_F(GuardTest, ALockIsRefusedToWhomeverItWouldStop) {
  std::mutex mutex;
  EXPECT_EQ(end_of_a_run_that([&] { const std::lock_guard<std::mutex> lock(mutex); }), "idle");
  const std::string end = end_of_a_run_that([&] {
    const std::lock_guard<std::mutex> lock(mutex);
    EXPECT_THROW(mutex.lock(), std::system_error);
  });
  EXPECT_TRUE(end.starts_with("the code under test called pthread_mutex_lock, and waited")) << end;
  EXPECT_NE(end.find("use a WaitList"), std::string::npos) << end;
  std::condition_variable never;
  EXPECT_NE(end_of_a_run_that([&] {
              std::unique_lock<std::mutex> lock(mutex);
              never.wait(lock);
            }).find("called pthread_cond_wait"),
            std::string::npos);
}

TEST_F(GuardTest, NobodyEndsTheProgramAsIfAllWereWell) {
  for (void (*leave)(int) : std::vector<void (*)(int)>{exit, _exit, quick_exit}) {
    EXPECT_EXIT((void)end_of_a_run_that([&] { leave(0); }), ::testing::KilledBySignal(SIGABRT), "");
  }
}

TEST_F(GuardTest, TheRunsThatFollowAreNotConcerned) {
  EXPECT_NE(end_of_a_run_that([] { (void)getpid(); }), "idle");
  EXPECT_EQ(end_of_a_run_that([] {}), "idle");
}

[[gnu::noinline]] int64_t read_the_wall_clock() {
  const auto now = std::chrono::system_clock::now().time_since_epoch().count();
  asm volatile("" : : "r"(now));  // so that this is not a mere jump to the clock
  return now;
}

TEST_F(GuardTest, TheSentenceSaysWhoCalledAndWhatToUse) {
  const std::string end = end_of_a_run_that([] { (void)read_the_wall_clock(); });
  EXPECT_NE(end.find("read_the_wall_clock"), std::string::npos) << end;
  EXPECT_NE(end.find("in task main): use Env::now()"), std::string::npos) << end;
}

TEST_F(GuardTest, OfALambdaTheSentenceSaysWhereItWasWritten) {
  const std::function<void()> asks = [] { (void)read_the_wall_clock(); };
  const std::function<void()> leaves = [] {
    const pid_t id = getpid();
    asm volatile("" : : "r"(id));
  };
  EXPECT_NE(end_of_a_run_that(asks).find("read_the_wall_clock"), std::string::npos);
  const std::string end = end_of_a_run_that(leaves);
  EXPECT_NE(end.find("OfALambdaTheSentenceSaysWhereItWasWritten"), std::string::npos) << end;
  EXPECT_EQ(end.find("_Function_handler"), std::string::npos) << end;
}

TEST_F(GuardTest, ARefusedClockShowsTheTimeOfTheWorld) {
  int64_t shown = 0;
  (void)end_of_a_run_that([&] { shown = read_the_wall_clock(); });
  EXPECT_EQ(shown, nanoseconds(kStart));
}

TEST_F(GuardTest, RefusedRandomnessIsTheSameInEachRun) {
  std::vector<long> first;
  std::vector<long> second;
  for (std::vector<long>* numbers : {&first, &second}) {
    (void)end_of_a_run_that([&] {
      for (int i = 0; i < 3; ++i) numbers->push_back(random());
    });
  }
  EXPECT_EQ(first, second);
  EXPECT_NE(first[0], first[1]);
}

TEST_F(GuardTest, TheFirstRefusalIsTheReason) {
  const std::string end = end_of_a_run_that([] {
    (void)getpid();
    (void)getenv("HOME");
  });
  EXPECT_NE(end.find("called getpid"), std::string::npos) << end;
}

TEST_F(GuardTest, WhatHappensOutsideOfARunsMemoryIsNotGuarded) {
  const std::string end = end_of_a_run_that([] {
    const RunArena::Outside outside;
    EXPECT_GT(time(nullptr), 1'700'000'000);
  });
  EXPECT_EQ(end, "idle");
}

}  // namespace
}  // namespace seedbed
