#include "sim/os/process/threads.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <filesystem>
#include <sstream>
#include <utility>

#include "sim/os/process/host_limits.h"

namespace seedbed {

Threads::File::File(const std::string& path)
    : descriptor_(open(path.c_str(), O_RDONLY | O_CLOEXEC)) {
  note_descriptor(descriptor_);
}

Threads::File::~File() {
  if (descriptor_ >= 0) close(descriptor_);
}

std::string Threads::File::text() const {
  std::array<char, 1024> buffer;
  const ssize_t size = pread(descriptor_, buffer.data(), buffer.size(), 0);
  return size <= 0 ? "" : std::string(buffer.data(), static_cast<size_t>(size));
}

Threads::State Threads::look() {
  note_who_ran();
  if (list_anew()) return State::kBusy;
  bool naps = false;
  for (const auto& [folder, thread] : threads_) {
    const std::string status = thread.status.text();  // "17 (name) S ..."
    const size_t name_end = status.rfind(") ");
    const char state = name_end == std::string::npos ? 'R' : status[name_end + 2];
    if ((state != 'S' && state != 'Z') || thread.statistics.text() != thread.run_time)
      return State::kBusy;
    naps |= thread.naps;
  }
  return naps ? State::kNapping : State::kAsleep;
}

void Threads::note_who_ran() {
  for (auto& [folder, thread] : threads_) {
    const std::string before = std::exchange(thread.run_time, thread.statistics.text());
    if (!before.empty() && before == thread.run_time) continue;
    const long call = std::strtol(File(folder + "/syscall").text().c_str(), nullptr, 10);
    thread.naps = call == SYS_nanosleep || call == SYS_clock_nanosleep;
    std::istringstream children(File(folder + "/children").text());
    for (pid_t child = 0; children >> child;) processes_.insert(child);
  }
}

bool Threads::list_anew() {
  std::set<std::string> folders;
  std::erase_if(processes_, [&](pid_t process) {
    std::error_code error;
    std::filesystem::directory_iterator thread(fmt::format("/proc/{}/task", process), error);
    for (; !error && thread != end(thread); thread.increment(error)) folders.insert(thread->path());
    return error == std::errc::no_such_file_or_directory;
  });
  bool changed = std::erase_if(threads_, [&](const auto& thread) {
                   return !folders.contains(thread.first);
                 }) > 0;
  for (const std::string& folder : folders) changed |= threads_.try_emplace(folder, folder).second;
  return changed;
}

void Threads::refresh() {
  list_anew();
  note_who_ran();
}

size_t Threads::resident_bytes() {
  refresh();
  size_t pages = 0;
  for (const pid_t process : processes_) {
    size_t mapped = 0;
    size_t resident = 0;
    std::istringstream(File(fmt::format("/proc/{}/statm", process)).text()) >> mapped >> resident;
    pages += resident;
  }
  return pages * static_cast<size_t>(sysconf(_SC_PAGESIZE));
}

}  // namespace seedbed
