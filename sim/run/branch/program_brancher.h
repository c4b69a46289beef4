// ProgramBrancher: the part of Brancher for runs without an arena. It decides which prefixes get a
// snapshot (program_control.h), and replays a run from its start if no snapshot serves.
//
// A watcher sees the steps of a run from a snapshot when that run has ended. Of the Asides of such
// a run, a listener gets only the near misses.
#pragma once

#include <cstddef>
#include <list>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/run/branch/brancher.h"
#include "sim/run/branch/program_control.h"

namespace seedbed {

class ProgramBrancher {
 public:
  // `stacks` and `statistics` must outlive this object.
  ProgramBrancher(StackPool& stacks, size_t max_bytes, Brancher::Statistics& statistics)
      : stacks_(stacks), max_bytes_(max_bytes), statistics_(statistics) {}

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
    std::unique_ptr<PausedRun> snapshot = nullptr;
    std::string obstacle = {};  // to a snapshot
  };

  // Counts a run that has the prefix, and makes that the most recent one.
  Prefix& note(Prefix prefix);
  // The longest prefix of the run that has a snapshot or deserves one. Null if there is none.
  Prefix* choose(const std::shared_ptr<const Trunk>& trunk,
                 const std::vector<run::Branch>& branches, const BranchOptions& options);
  void save(Prefix& prefix, std::span<const run::Branch> branches);
  std::optional<RunResult> resume(Prefix& prefix, const std::vector<run::Branch>& branches,
                                  const BranchOptions& options);
  RunResult replay(const Trunk& trunk, std::span<const run::Branch> branches,
                   const BranchOptions& options);
  void give_up(Prefix& prefix, const std::string& obstacle);
  void trim();

  StackPool& stacks_;
  size_t max_bytes_;
  Brancher::Statistics& statistics_;
  std::list<Prefix> prefixes_;  // the most recently used first
  size_t failures_in_a_row_ = 0;
  std::string last_obstacle_;
};

}  // namespace seedbed
