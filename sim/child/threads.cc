#include "sim/child/threads.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <sstream>
#include <vector>

namespace seedbed {
namespace {

// Empty if the thread is gone.
std::string text_of(const std::string& path) {
  const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return "";
  std::array<char, 1024> buffer;
  const ssize_t size = read(file, buffer.data(), buffer.size());
  close(file);
  return size <= 0 ? "" : std::string(buffer.data(), static_cast<size_t>(size));
}

// Calls `visit` with the folder of each thread, as long as it returns true.
void visit_threads(pid_t root,
                   const std::function<bool(const std::string& folder, bool is_first)>& visit) {
  std::vector<pid_t> processes{root};
  while (!processes.empty()) {
    std::error_code error;
    std::filesystem::directory_iterator thread(fmt::format("/proc/{}/task", processes.back()),
                                               error);
    processes.pop_back();
    for (bool is_first = true; !error && thread != end(thread); thread.increment(error)) {
      const std::string& folder = thread->path().native();
      if (!visit(folder, is_first)) return;
      is_first = false;
      std::istringstream children(text_of(folder + "/children"));
      for (pid_t child = 0; children >> child;) processes.push_back(child);
    }
  }
}

}  // namespace

Threads look_at_threads(pid_t process) {
  Threads threads;
  visit_threads(process, [&](const std::string& folder, bool) {
    const std::string status = text_of(folder + "/stat");  // "17 (name) S ..."
    const size_t name_end = status.rfind(") ");
    const char state = name_end == std::string::npos ? 'R' : status[name_end + 2];
    threads.all_asleep = state == 'S' || state == 'Z';
    if (!threads.all_asleep) return false;
    const long call = std::strtol(text_of(folder + "/syscall").c_str(), nullptr, 10);
    threads.one_naps |= call == SYS_nanosleep || call == SYS_clock_nanosleep;
    threads.run_times += text_of(folder + "/schedstat");
    return true;
  });
  return threads;
}

size_t resident_bytes(pid_t process) {
  size_t pages = 0;
  visit_threads(process, [&](const std::string& folder, bool is_first) {
    size_t mapped = 0;
    size_t resident = 0;
    if (is_first) std::istringstream(text_of(folder + "/statm")) >> mapped >> resident;
    pages += resident;
    return true;
  });
  return pages * static_cast<size_t>(sysconf(_SC_PAGESIZE));
}

}  // namespace seedbed
