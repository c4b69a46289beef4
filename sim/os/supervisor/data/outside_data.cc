#include "sim/os/supervisor/data/outside_data.h"

#include <algorithm>
#include <array>
#include <fstream>
#include <string_view>

#include "sim/core/strings.h"
#include "sim/os/supervisor/environment.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/trace/host_file.h"

namespace seedbed::guest {
namespace {

// True for "LOCK", "postmaster.pid" and ".s.PGSQL.5432.lock", and false for "clock" and "lock.db".
bool is_named_as_lock(std::string_view path) {
  constexpr std::array<std::string_view, 5> kLastWords{"lock", "lck", "lockfile", "pid", "pidfile"};
  const std::string word = ascii_lower(path.substr(path.find_last_of("/._-") + 1));
  return std::find(kLastWords.begin(), kLastWords.end(), word) != kLastWords.end();
}

// Runtimes and compilers keep what they can make again in these folders.
bool is_in_cache(const std::string& path) {
  return path.find("/__pycache__/") != std::string::npos ||
         path.find("/.cache/") != std::string::npos;
}

// False if the file is empty, or begins with a line that is the id of its writer.
bool holds_data(const Location& file, int writer) {
  constexpr size_t kEnoughBytes = 16;
  std::string start(kEnoughBytes, '\0');
  std::ifstream stream = read_from_host(file.host_path());
  start.resize(stream.read(start.data(), kEnoughBytes).gcount());
  return !start.empty() && start.substr(0, start.find('\n')) != std::to_string(writer);
}

}  // namespace

void OutsideData::note_write(const Location& file, int process) {
  // A file that an earlier incarnation has left empty holds nothing old.
  const auto found = written_.find(file.host_path());
  if (found != written_.end() && !holds_data(file, found->second.process)) written_.erase(found);
  written_.try_emplace(file.host_path(), Written{.incarnation = incarnation_, .process = process});
}

void OutsideData::note_truncation(const Location& file) {
  const auto found = written_.find(file.host_path());
  if (found != written_.end()) found->second.incarnation = incarnation_;
}

void OutsideData::note_rename(const Location& from, const Location& to) {
  auto moved = written_.extract(from.host_path());
  written_.erase(to.host_path());
  if (moved) written_[to.host_path()] = moved.mapped();
}

void OutsideData::note_read(const Location& file, const ChildCommand& start) {
  const auto found = written_.find(file.host_path());
  if (found == written_.end() || found->second.incarnation == incarnation_) return;
  Written& written = found->second;
  if (std::exchange(written.last_read_in, incarnation_) == incarnation_) return;
  const std::string folder = start_directory(start);
  const bool is_below = folder != "/" && is_within(file.path, folder);
  std::string path = is_below ? file.path.substr(folder.size() + 1) : file.path;
  if (is_named_as_lock(path) || is_in_cache("/" + path) || !holds_data(file, written.process))
    return;
  old_reads_.push_back({.path = std::move(path), .written_in = written.incarnation});
}

}  // namespace seedbed::guest
