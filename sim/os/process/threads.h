// Threads: the threads of a process and of all its descendants, as Linux shows them in /proc.
//
// If every thread sleeps, and none has run since the previous sample, then all slept at the same
// instant. Only input or a timer can wake them.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <map>
#include <set>
#include <string>

namespace seedbed {

class Threads {
 public:
  enum class State {
    kBusy,
    kNapping,  // a thread is in nanosleep, as when Go's runtime is about to schedule work
    kAsleep,
  };

  explicit Threads(pid_t process) : processes_{process} {}

  State look();
  // Looks for new processes, one generation in each call.
  void refresh();
  // The sum over the processes, in which shared memory counts several times.
  size_t resident_bytes();
  // The process and its descendants, as of the last sample.
  const std::set<pid_t>& processes() const { return processes_; }

 private:
  // A file of /proc, kept open: a sample of a JVM reads sixty, and open() is the main cost.
  class File {
   public:
    explicit File(const std::string& path);
    ~File();
    File(const File&) = delete;
    File& operator=(const File&) = delete;
    // Empty if the thread is gone.
    std::string text() const;

   private:
    int descriptor_;
  };
  struct Thread {
    explicit Thread(const std::string& folder)
        : status(folder + "/stat"), statistics(folder + "/schedstat") {}
    File status;
    File statistics;
    std::string run_time;  // unchanged while the thread does not run
    bool naps = false;
  };

  void note_who_ran();
  // True if threads have started or ended.
  bool list_anew();

  std::set<pid_t> processes_;
  std::map<std::string, Thread> threads_;  // by folder
};

}  // namespace seedbed
