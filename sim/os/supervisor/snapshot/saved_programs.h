// SavedPrograms: the state of all programs of this process that a fork of the supervisor does not
// copy. Shared memory and files are restored in place, so one branch runs at a time.
//
//   SavedPrograms saved(files, max_bytes);
//   saved.prepare_branch();
//   if (fork() == 0) saved.enter_branch();
//
// All functions throw std::runtime_error with the obstacle.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/os/supervisor/data/saved_files.h"
#include "sim/os/supervisor/snapshot/saved_process.h"
#include "sim/os/supervisor/trace/memory_map.h"

namespace seedbed::guest {

class SavedPrograms {
 public:
  // The programs must not run in this process again. `files` must outlive this object.
  SavedPrograms(SavedFiles& files, size_t max_bytes) : SavedPrograms(files, max_bytes, 0) {}

  // An estimate of the memory that the snapshot holds, with the levels before this one.
  size_t bytes() const { return bytes_; }
  // The processes of the previous branch must have ended.
  void prepare_branch();
  void enter_branch();
  // Call it after enter_branch(). Saves the programs of the branch as the next level.
  SavedPrograms save_branch() const { return {files_, max_bytes_, bytes_}; }

 private:
  // A shared mapping that no file of SavedFiles holds.
  struct SharedMemory {
    void restore() const;

    SavedProcess* process = nullptr;  // one of those that map it
    Address begin = 0;
    size_t size = 0;
    std::map<Address, std::string> chunks = {};  // without those that are zero
  };

  SavedPrograms(SavedFiles& files, size_t max_bytes, size_t bytes_above);

  void charge(size_t bytes);
  void save_memory(SavedProcess& process);
  void save_shared(SavedProcess& process, const MemoryRegion& region);
  size_t bytes_copied_from_files(const std::vector<MemoryRegion>& regions) const;

  SavedFiles& files_;
  size_t max_bytes_;
  size_t bytes_;
  std::vector<std::pair<Kernel*, ClockPage>> clocks_;
  std::deque<SavedProcess> processes_;
  // By device, inode, offset and size.
  std::map<std::tuple<std::string, uint64_t, uint64_t, size_t>, SharedMemory> shared_;
  std::map<pid_t, size_t> copied_from_files_;  // where it is not 0
};

}  // namespace seedbed::guest
