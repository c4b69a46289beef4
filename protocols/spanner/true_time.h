// TrueTime: a machine's clock with bounded uncertainty, and the daemon that sets it by polling time
// masters (section 3).
//
//   TrueTime tt(env, options, rules);
//   tt.start();                              // Blocks until enough masters have answered.
//   const Timestamp s = tt.now().latest;
//   tt.wait_until_after(s);                  // Blocks for about twice the uncertainty.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/spanner/rules.h"
#include "sim/world/env.h"

namespace seedbed::spanner {

// The greatest number of liars that Marzullo's algorithm can outvote.
inline size_t tolerated_liars(size_t masters) { return (masters - 1) / 2; }

// A variant of Marzullo's algorithm: the smallest interval around every instant that all but
// `liars` of the answers contain. It contains the true time if no more answers are wrong. Returns
// nothing if all answers could be wrong, or if there is no such instant.
std::optional<TTInterval> marzullo(const std::vector<TTInterval>& answers, size_t liars);

// Makes this node a time master, whose receiver is the node's interval clock. Each answer is wrong
// by a random amount of up to `lie`.
void serve_time(Env& env, Duration lie);

struct TrueTimeOptions {
  std::vector<NodeId> masters;
  Duration poll_interval{};
  int64_t drift_ppm = 0;  // the local clock drifts by no more
  // A poll sets the machine's clock with a random error of up to this much, which now() allows for.
  Duration uncertainty{};
};

class TrueTime {
 public:
  TrueTime(Env& env, TrueTimeOptions options, const Rules& rules);

  // Blocks until the first poll has succeeded. Nothing else may be called before.
  void start();

  // TT.now(): contains the true time. Neither end is monotonic.
  TTInterval now() const;
  // TT.after(t): `t` has definitely passed.
  bool after(Timestamp t) const { return t < now().earliest; }
  // Blocks until after(t).
  void wait_until_after(Timestamp t) const;
  // Commit Wait (section 4.1.2). Blocks until after(s), or returns false at the deadline.
  bool commit_wait(Timestamp s, NodeTime deadline = NodeTime::max()) const;

 private:
  // The true time was in `interval` when the local clock showed `taken`.
  struct Sample {
    TTInterval interval;
    NodeTime taken;
  };

  // Both block.
  bool poll();
  std::optional<Sample> ask(NodeId master);
  TTInterval advanced(const Sample& sample) const;
  // The true time that passes during `local` differs from it by at most the result.
  Duration drift_during(Duration local) const;

  Env& env_;
  TrueTimeOptions options_;
  Rules rules_;
  std::optional<Sample> known_;
  Duration error_{};  // of the last poll, within the uncertainty
};

}  // namespace seedbed::spanner
