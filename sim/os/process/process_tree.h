// A process with all its descendants, as Linux shows them in /proc: what they have used, and
// whether they wait for a processor or for something else. Within a run, the caller holds the door.
//
//   const Usage usage = usage_of_trees({pid});
#pragma once

#include <sys/types.h>

#include <chrono>
#include <set>

namespace seedbed {

struct Usage {
  std::chrono::nanoseconds processor_time{};
  // No thread runs, waits for a processor or a disk, or is suspended by a signal.
  bool is_asleep = false;
};

// The sum over `roots` and their descendants, with the children that they have reaped.
Usage usage_of_trees(const std::set<pid_t>& roots);

// The processor time of all threads of one process. Zero if the process is gone.
std::chrono::nanoseconds processor_time_of(pid_t process);

// The state of a thread as in proc(5), such as 'R' or 'S'. 'X' if the thread is gone.
char state_of_thread(pid_t thread);

// The parent of a process. Zero if the process is gone.
pid_t parent_of(pid_t process);

// Sends SIGKILL to the descendants of `root`.
void kill_descendants(pid_t root);

// Makes this process the parent of its orphaned descendants, so that their time counts for it.
void adopt_orphans();
// Reaps the adopted processes that have ended. It leaves those that a Spawned waits for.
void reap_orphans();
// The processor time of this process and of all its descendants, whether they live or were reaped.
std::chrono::nanoseconds own_tree_processor_time();
// Blocks. Kills and reaps the descendants of this process, so that its parent learns their time.
void end_own_descendants();

}  // namespace seedbed
