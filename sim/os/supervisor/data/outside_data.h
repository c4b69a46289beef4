// OutsideData: notices that a node reads what an earlier incarnation wrote to a file that is not on
// its simulated disk. No crash damages such a file, so a missing sync of it cannot be found.
//
//   outside.begin_incarnation(1);   outside.note_write(file, process);
//   outside.begin_incarnation(2);   outside.note_read(file, start);
//   outside.take_old_reads();       // {"log", 1}
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace seedbed {
struct ChildCommand;
}

namespace seedbed::guest {

struct Location;

class OutsideData {
 public:
  struct OldRead {
    std::string path;         // relative to the working directory if it lies below it
    uint64_t written_in = 0;  // the incarnation of the oldest write that the file still has
  };

  void begin_incarnation(uint64_t incarnation) { incarnation_ = incarnation; }
  // The files that have been written so far are no data: the set-up has made them.
  void forget_writes() { written_.clear(); }

  // `file` is a regular file, which `process` has opened for writing.
  void note_write(const Location& file, int process);
  // The file has been emptied.
  void note_truncation(const Location& file);
  // For a file in a shared path. A private one keeps its identity.
  void note_rename(const Location& from, const Location& to);
  // Counts once in each incarnation. Empty files, lock files and caches do not count.
  void note_read(const Location& file, const ChildCommand& start);

  std::vector<OldRead> take_old_reads() { return std::exchange(old_reads_, {}); }

 private:
  struct Written {
    uint64_t incarnation = 0;
    int process = 0;
    uint64_t last_read_in = 0;
  };

  uint64_t incarnation_ = 0;
  std::map<std::string, Written> written_;  // by Location::host_path()
  std::vector<OldRead> old_reads_;
};

}  // namespace seedbed::guest
