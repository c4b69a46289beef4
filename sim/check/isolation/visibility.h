// Visibility: what follows for the order of writes if whoever has seen a transaction finds nothing
// older than what it wrote.
//
//   const VisibleOrder order = visible_order(history, versions, known, level);
//   if (order.contradiction) ... order.contradiction->reader ...
//
// If a reader had seen T2, which wrote x, and yet found in x what T1 wrote, then T2 wrote x before
// T1. Levels differ in whom a reader has seen (Biswas, Enea: "On the Complexity of Checking
// Transactional Consistency", OOPSLA 2019): from whom it had read before (monotonic atomic view),
// from whom it reads at all (read atomic), and whom these had seen, too (causal); and whatever its
// client had done before, if sessions count. Of the transactions that a reader saw in one session
// it is enough to look at the last that wrote the key (Møldrup, Pavlogiannis: "AWDIT", PLDI 2025).
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "sim/check/isolation/circle.h"
#include "sim/check/isolation/isolation_level.h"
#include "sim/check/isolation/order_graph.h"
#include "sim/check/isolation/versions.h"
#include "sim/history/history.h"

namespace seedbed {

// `seen` wrote the key before what `reader` found there was written.
struct Conclusion {
  uint32_t seen = 0;
  uint32_t found = 0;  // a place in Versions::writes, or kInitial
  uint32_t reader = 0;
  uint32_t key = 0;
};

// What a level between kReadCommitted and kPrefix makes of the order of transactions.
struct VisibleOrder {
  // Somebody had seen what it did not find, whatever the order of the writes.
  std::optional<Conclusion> contradiction;
  // Who read from whom, what clients did, and what followed; its edges name their witnesses. The
  // level is broken if there is a circle.
  OrderGraph graph;
};
// For kCausal `known` must have no circle that weaker levels forbid, too.
VisibleOrder visible_order(const History& history, const Versions& versions,
                           const OrderGraph& known, const LevelInfo& level);

// The reader, whom it had seen, and through whom.
Circle seen_and_missed(const History& history, const OrderGraph& known, const LevelInfo& level,
                       const Conclusion& one);

class Visibility {
 public:
  // Both must outlive it.
  Visibility(const History& history, const Versions& versions);

  // For kMonotonicAtomicView, kReadAtomic and kCausal. For kCausal `order` has each transaction
  // behind all that it has read from, and those of its client. Of lists only those are handed out
  // that contradict the order of its elements.
  std::vector<Conclusion> conclude(Strength strength, Along along,
                                   const std::vector<uint32_t>& order);

 private:
  static constexpr uint32_t kNone = ~0u;

  struct Read {
    uint32_t key = 0;
    uint32_t found = 0;
    uint32_t step = 0;
    uint32_t writer = kNone;  // of what it found
  };
  struct Write {
    uint32_t key = 0;
    uint32_t write = 0;
  };
  struct Position {  // of a transaction in its session
    uint32_t session = 0;
    uint32_t at = 0;
  };
  struct SessionWrite {
    Position position;
    uint32_t transaction = 0;
  };

  void number_sessions();
  void from_reads(uint32_t reader, bool in_order);
  void from_session();
  void from_causes(const std::vector<uint32_t>& order, uint32_t first_session, uint32_t sessions);
  void look_back(uint32_t reader, const uint32_t* clock, uint32_t first, uint32_t sessions);
  void conclude(uint32_t seen, uint32_t reader, const Read& read);
  bool writes(uint32_t transaction, uint32_t key) const;

  std::span<const Read> reads_of(uint32_t transaction) const {
    return std::span(reads_).subspan(first_read_[transaction],
                                     first_read_[transaction + 1] - first_read_[transaction]);
  }
  std::span<const Write> writes_of(uint32_t transaction) const {
    return std::span(writes_).subspan(first_write_[transaction],
                                      first_write_[transaction + 1] - first_write_[transaction]);
  }

  const History& history_;
  const Versions& versions_;
  std::vector<uint32_t> first_read_;  // of each transaction
  std::vector<Read> reads_;           // in the order of their steps
  std::vector<uint32_t> first_write_;
  std::vector<Write> writes_;        // the last to each key, by key
  std::vector<Position> positions_;  // of each transaction
  std::vector<uint32_t> before_;     // and what its client had done before, or kNone
  uint32_t sessions_ = 0;
  std::vector<std::vector<SessionWrite>> written_;  // of each key, by session and position
  std::vector<Conclusion> conclusions_;
  std::vector<Read> by_key_;    // for from_reads()
  std::vector<uint32_t> done_;  // for from_reads()
};

}  // namespace seedbed
