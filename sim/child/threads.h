// Threads: those of a process and of all its descendants, as Linux shows them in /proc.
//
// If every thread sleeps, and none has run since an earlier look, there was an instant at which all
// of them slept. Unless input or a timer comes, that is how they stay.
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
    kNapping,  // one will wake up by itself (nanosleep): Go's runtime hands out waiting work so
    kAsleep,
  };

  explicit Threads(pid_t process) : processes_{process} {}

  State look();
  // Looks for new processes, one generation in each call.
  void refresh();
  // The sum over the processes, in which shared memory counts several times.
  size_t resident_bytes();
  // The process and its descendants, as of the last look.
  const std::set<pid_t>& processes() const { return processes_; }

 private:
  // It stays open: a look at a JVM reads sixty of them, and opening costs most.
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
    std::string run_time;  // the same text as long as it does not run
    bool naps = false;
  };

  void note_who_ran();
  // True if threads have come or gone.
  bool list_anew();

  std::set<pid_t> processes_;
  std::map<std::string, Thread> threads_;  // by folder
};

}  // namespace seedbed
