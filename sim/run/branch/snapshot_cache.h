// SnapshotCache: the prefixes of runs that a caller knows, of which a few have a snapshot. It keeps
// the most recently used ones, and counts failures. See docs/decisions/0029-snapshots.md.
//
//   auto& entry = cache.add(prefix);
//   cache.take(entry, control, {run_prefix, run_branch});
//   if (entry.snapshot != nullptr) reply = cache.branch(entry, request);
#pragma once

#include <algorithm>
#include <cstddef>
#include <list>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>

#include "sim/core/check.h"
#include "sim/run/branch/program_control.h"

namespace seedbed {

template <class Prefix>
class SnapshotCache {
 public:
  struct Entry : Prefix {
    std::unique_ptr<PausedRun> snapshot = nullptr;
    std::string obstacle = {};  // why it cannot have one
  };

  // `max_bytes` bounds the memory of all snapshots together.
  explicit SnapshotCache(size_t max_bytes) : max_bytes_(max_bytes) {}

  // The most recently used entry comes first. Only trim() and take() remove any.
  auto begin() { return entries_.begin(); }
  auto end() { return entries_.end(); }
  Entry& add(Prefix prefix) { return entries_.emplace_front(Entry{std::move(prefix)}); }
  Entry& use(const Entry& entry) {
    const auto at = std::find_if(begin(), end(), [&](const Entry& one) { return &one == &entry; });
    entries_.splice(begin(), entries_, at);
    return *at;
  }

  // Call it before each run. Removes the entries beyond the limits, and in a fork of the process
  // also those with its parent's snapshots.
  void trim() {
    entries_.remove_if([](const Entry& one) { return one.snapshot && !one.snapshot->is_ours(); });
    while (entries_.size() > kMaxEntries) entries_.pop_back();
    size_t count = 0;
    size_t bytes = 0;
    entries_.remove_if([&](const Entry& one) {
      if (one.snapshot == nullptr) return false;
      bytes += one.snapshot->bytes();
      return ++count > kMaxPausedRuns || bytes > max_bytes_;
    });
  }

  // Blocks. Gives the first entry a snapshot, or else an obstacle. Other entries may be removed.
  void take(Entry& entry, const ProgramControl& control, PausedRun::Plan plan) {
    SEEDBED_CHECK(&entry == &entries_.front() && entry.snapshot == nullptr);
    plan.max_bytes = max_bytes_;
    attempt(entry, [&] { entry.snapshot = control.pause(plan); });
    SEEDBED_CHECK(entry.snapshot == nullptr || entry.snapshot->bytes() <= max_bytes_);
    trim();
  }

  // Blocks. As PausedRun::branch(). After a failure, the entry has an obstacle and no snapshot.
  std::optional<std::string> branch(Entry& entry, const std::string& request) {
    std::optional<std::string> reply;
    attempt(entry, [&] { reply = entry.snapshot->branch(request); });
    if (reply) failures_in_a_row_ = 0;
    return reply;
  }

  // True if the caller should take no more snapshots.
  bool has_given_up() const { return failures_in_a_row_ >= kMaxFailedSnapshots; }
  const std::string& last_obstacle() const { return last_obstacle_; }

 private:
  static constexpr size_t kMaxEntries = 128;
  // Each snapshot keeps all threads of its programs, and systems limit their number.
  static constexpr size_t kMaxPausedRuns = 4;
  // A snapshot that fails has cost a prefix.
  static constexpr size_t kMaxFailedSnapshots = 4;

  template <class Function>
  void attempt(Entry& entry, const Function& work) {
    try {
      work();
    } catch (const std::runtime_error& error) {
      entry.snapshot.reset();
      last_obstacle_ = entry.obstacle = error.what();
      ++failures_in_a_row_;
    }
  }

  size_t max_bytes_;
  std::list<Entry> entries_;
  size_t failures_in_a_row_ = 0;
  std::string last_obstacle_;
};

}  // namespace seedbed
