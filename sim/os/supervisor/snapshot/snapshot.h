// Snapshot: a paused run of supervised programs, which can be continued any number of times.
//
//   Snapshot snapshot(run_prefix, run_branch, max_bytes);   // Blocks.
//   std::string reply = snapshot.branch(request);           // Blocks.
//
// Both functions run in forks, so they change nothing in the caller:
//
//   caller - janitor       removes all processes and files when the caller or the holder ends
//            - holder      calls run_prefix(), and keeps the programs as they then are
//              - branch    one for each request: calls run_branch() with copies of the programs
//
// After descend(), that branch is a holder too, and its own forks serve the requests.
// docs/decisions/0029-snapshots.md says what a copy consists of.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace seedbed::guest {

// The constructor, branch(), descend() and ascend() throw std::runtime_error with the obstacle,
// which may be an exception of one of the two functions. The snapshot is useless afterwards.
class Snapshot {
 public:
  using RunPrefix = std::function<void()>;
  using RunBranch = std::function<std::string(const std::string& request)>;

  // Call it outside any run.
  Snapshot(const RunPrefix& run_prefix, const RunBranch& run_branch, size_t max_bytes);
  // Waits until the processes and files are gone. In a fork of the caller it leaves them alone.
  ~Snapshot() { end(); }
  Snapshot(const Snapshot&) = delete;
  Snapshot& operator=(const Snapshot&) = delete;

  std::string branch(const std::string& request) const;
  // Blocks. As branch(), but the branch then stays, and later requests continue it. Returns its
  // reply.
  std::string descend(const std::string& request);
  // Blocks. Ends the latest descend(), so that requests continue the level before it.
  void ascend();
  // Of all levels together.
  size_t bytes() const { return bytes_.back(); }
  // False in a fork of the caller, which must not call branch().
  bool is_ours() const;

 private:
  void end() const;

  pid_t owner_;
  pid_t janitor_ = -1;
  int socket_ = -1;
  std::vector<size_t> bytes_;  // of each level, with the levels before it
};

// Mixes `seed` into the future entropy of all programs that this process supervises.
void vary_entropy(uint64_t seed);

}  // namespace seedbed::guest
