// ProgramBrancher: the part of Brancher for runs without an arena. It decides which prefixes get a
// snapshot (snapshot_cache.h), and replays a run from its start if no snapshot serves.
//
// A watcher sees the steps of a run from a snapshot when that run has ended. Of the Asides of such
// a run, a listener gets only the near misses.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "sim/run/branch/brancher.h"
#include "sim/run/branch/snapshot_cache.h"

namespace seedbed {

class ProgramBrancher {
 public:
  // `stacks` and `statistics` must outlive this object.
  ProgramBrancher(StackPool& stacks, size_t max_bytes, Brancher::Statistics& statistics)
      : stacks_(stacks), statistics_(statistics), prefixes_(max_bytes) {}

  // Blocks. As Brancher::run().
  RunResult run(const std::shared_ptr<const Trunk>& trunk, const std::vector<run::Branch>& branches,
                const BranchOptions& options);

 private:
  // A beginning that some run has had.
  struct Prefix {
    Brancher::Key key;
    std::shared_ptr<const Trunk> trunk;  // keeps the address in `key` unique
    size_t followed = 0;                 // branches
    size_t runs = 0;
  };
  using Entry = SnapshotCache<Prefix>::Entry;

  // Counts a run that has the prefix, and makes that the most recent one.
  Entry& note(Prefix prefix);
  // The longest prefix of the run that has a snapshot or deserves one. Null if there is none.
  Entry* choose(const std::shared_ptr<const Trunk>& trunk, const std::vector<run::Branch>& branches,
                const BranchOptions& options);
  void save(Entry& prefix, std::span<const run::Branch> branches);
  std::optional<RunResult> resume(Entry& prefix, const std::vector<run::Branch>& branches,
                                  const BranchOptions& options);
  RunResult replay(const Trunk& trunk, std::span<const run::Branch> branches,
                   const BranchOptions& options);

  StackPool& stacks_;
  Brancher::Statistics& statistics_;
  SnapshotCache<Prefix> prefixes_;
};

}  // namespace seedbed
