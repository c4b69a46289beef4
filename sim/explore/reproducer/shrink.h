// Shrinker: a smaller run that breaks the same promise.
//
//   Shrunk shrunk = shrink(runner, reproducer, {.progress = print, .better = save});
//
// Delta debugging (Zeller, Hildebrandt 2002) over what a reproducer spells out, the large pieces
// first: faults; clients, servers and operations; the length of the run; then how long faults last,
// and the jitter of latencies. What an accepted run really did is the next baseline, so that pieces
// that no longer happen go at once. A run counts if the same check breaks (or, without a check, the
// verdict is the same), and if correct code could get something done in that world: it must not
// lack the servers that progress needs. Every server that stays keeps its role (roles.h).
//
// Runs of programs are slow. They begin with guesses (slow_passes.h), and are made in worker
// processes, which the time limit or an interrupt ends at once.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "sim/core/time.h"
#include "sim/explore/reproducer/reproducer.h"

namespace seedbed {

// What is left to a reader of a reproducer.
struct Size {
  size_t faults = 0;      // lines of the script
  size_t operations = 0;  // of all clients
  size_t clients = 0;
  size_t servers = 0;
};
Size size_of(const Reproducer& reproducer);

struct ShrinkProgress {
  std::string_view stage;
  uint64_t runs = 0;
  Size size;
};

struct ShrinkOptions {
  std::chrono::milliseconds budget = std::chrono::minutes(1);
  // If not 0: ends after so many events of all its runs together. What comes out is then the same
  // on every machine, fast or slow.
  uint64_t events = 0;
  // If set: its runs end as soon as the promise is broken, and are given up at that time if it is
  // not. What would come later is left out, and hashes are those of the beginning.
  std::optional<Time> patience;
  std::string revision;
  // May be empty. `better` is told of each smaller reproducer, which should be kept at once.
  std::function<void(const ShrinkProgress& progress)> progress;
  std::function<void(const Reproducer& best)> better;
  std::function<bool()> interrupted;
  // For runs of programs; 0: one for each core. A complete result does not depend on it.
  size_t workers = 0;
  // Whether `budget` is processor time for each worker, instead of elapsed time.
  bool counts_processor_time = false;
  // The search ends after this many runs, on any machine. 0 means no limit.
  uint64_t runs = 0;
};

struct SnapshotUse {
  uint64_t runs = 0;     // that began with a snapshot
  std::string obstacle;  // why some could not; as a rule empty
};

struct Shrunk {
  Reproducer best;
  uint64_t runs = 0;      // 0: not even the first run has ended, so `best` is the original
  bool complete = false;  // nothing more can be left out; otherwise time was up, or interrupted
  std::string failure;    // why it could not even begin; as a rule empty
  SnapshotUse snapshots = {};
  std::chrono::nanoseconds spent = {};  // of the budget
};

Shrunk shrink(Runner& runner, const Reproducer& reproducer, const ShrinkOptions& options);

}  // namespace seedbed
