#include "sim/os/process/process_tree.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdint>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <system_error>
#include <vector>

#include "sim/core/time.h"

namespace seedbed {
namespace {

// The fields of a file `stat` that matter here (proc(5)).
struct Stat {
  char state = 'X';
  pid_t parent = 0;
  pid_t group = 0;
  pid_t session = 0;
  Duration time_of_reaped{};
};

Stat read_stat(const std::string& folder) {
  constexpr int kFieldAfterSession = 7;
  constexpr int kChildrenUserTimeField = 16;
  std::string line;
  std::getline(std::ifstream(folder + "/stat"), line, '\0');
  std::istringstream fields(line.substr(line.rfind(')') + 1));
  Stat stat;
  fields >> stat.state >> stat.parent >> stat.group >> stat.session;
  std::string skipped;
  for (int field = kFieldAfterSession; field < kChildrenUserTimeField; ++field) fields >> skipped;
  int64_t user = 0;
  int64_t system = 0;
  fields >> user >> system;
  stat.time_of_reaped =
      (user + system) * (Duration(std::chrono::seconds(1)) / sysconf(_SC_CLK_TCK));
  return stat;
}

std::string folder_of(pid_t process) { return fmt::format("/proc/{}", process); }

std::vector<std::string> thread_folders_of(pid_t process) {
  std::vector<std::string> folders;
  std::error_code error;
  for (std::filesystem::directory_iterator thread(folder_of(process) + "/task", error);
       !error && thread != end(thread); thread.increment(error))
    folders.push_back(thread->path());
  return folders;
}

std::vector<pid_t> children_of(pid_t process) {
  std::vector<pid_t> found;
  for (const std::string& thread : thread_folders_of(process)) {
    std::ifstream children(thread + "/children");
    for (pid_t child = 0; children >> child;) found.push_back(child);
  }
  return found;
}

// A parent comes before its children. So a child that is reaped during a walk over the result is
// missed at worst, and never counted twice.
std::vector<pid_t> with_descendants(std::set<pid_t> known) {
  std::vector<pid_t> processes(known.begin(), known.end());
  for (size_t i = 0; i < processes.size(); ++i) {
    for (const pid_t child : children_of(processes[i])) {
      if (known.insert(child).second) processes.push_back(child);
    }
  }
  return processes;
}

Duration time_with_reaped(pid_t process) {
  return processor_time_of(process) + read_stat(folder_of(process)).time_of_reaped;
}

Duration sum_over(const std::vector<pid_t>& processes, Duration (*time_of)(pid_t)) {
  Duration sum{};
  for (const pid_t process : processes) sum += time_of(process);
  return sum;
}

bool all_threads_sleep(const std::vector<pid_t>& processes) {
  for (const pid_t process : processes) {
    for (const std::string& thread : thread_folders_of(process)) {
      const char state = read_stat(thread).state;
      if (state == 'R' || state == 'D' || state == 'T') return false;
    }
  }
  return true;
}

// Costs one system call, and reaps nothing.
bool has_children() {
  siginfo_t info{};
  return waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT | __WALL) == 0;
}

// The clock of a process advances only at timer ticks while it has a timer on processor time, as a
// worker of a hunt does. getrusage() is exact then too.
Duration time_in_rusage(decltype(RUSAGE_SELF) who) {
  rusage usage{};
  getrusage(who, &usage);
  return std::chrono::seconds(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
         std::chrono::microseconds(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec);
}

}  // namespace

Usage usage_of_trees(const std::set<pid_t>& roots) {
  const std::vector<pid_t> processes = with_descendants(roots);
  const Duration before = sum_over(processes, processor_time_of);
  // Two threads that take turns may each be seen asleep, but then their time has advanced.
  return {.processor_time = sum_over(processes, time_with_reaped),
          .is_asleep =
              all_threads_sleep(processes) && sum_over(processes, processor_time_of) == before};
}

Duration processor_time_of(pid_t process) {
  clockid_t clock{};
  timespec time{};
  if (clock_getcpuclockid(process, &clock) != 0 || clock_gettime(clock, &time) != 0) return {};
  return std::chrono::seconds(time.tv_sec) + Duration(time.tv_nsec);
}

char state_of_thread(pid_t thread) {
  return read_stat(fmt::format("/proc/{0}/task/{0}", thread)).state;
}

pid_t parent_of(pid_t process) { return read_stat(folder_of(process)).parent; }

void kill_descendants(pid_t root) {
  for (const pid_t process : with_descendants({root})) {
    if (process != root) kill(process, SIGKILL);
  }
}

void adopt_orphans() { prctl(PR_SET_CHILD_SUBREAPER, 1); }

void reap_orphans() {
  siginfo_t ended{};
  if (waitid(P_ALL, 0, &ended, WEXITED | WNOHANG | WNOWAIT) != 0 || ended.si_pid == 0) return;
  for (const pid_t child : children_of(getpid())) {
    const Stat stat = read_stat(folder_of(child));
    const bool is_spawned = stat.group == child && stat.session == getsid(0);
    if (stat.state == 'Z' && !is_spawned) waitpid(child, nullptr, WNOHANG);
  }
}

Duration own_tree_processor_time() {
  const Duration own = time_in_rusage(RUSAGE_SELF) + time_in_rusage(RUSAGE_CHILDREN);
  if (!has_children()) return own;
  std::vector<pid_t> descendants = with_descendants({getpid()});
  descendants.erase(descendants.begin());
  return own + sum_over(descendants, time_with_reaped);
}

void end_own_descendants() {
  constexpr int kMaxRounds = 1000;
  for (int round = 0; round < kMaxRounds && has_children(); ++round) {
    kill_descendants(getpid());
    poll(nullptr, 0, 1);
    while (waitpid(-1, nullptr, __WALL | WNOHANG) > 0) {
    }
  }
}

}  // namespace seedbed
