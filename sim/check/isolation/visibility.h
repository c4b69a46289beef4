// Visibility: infers version order from the rule that a reader that has seen a transaction reads
// nothing older than that transaction's writes.
//
//   const VisibleOrder order = visible_order(history, versions, known, level);
//   if (order.contradiction) ... order.contradiction->reader ...
//
// If a reader had seen T2, which wrote x, and yet read x from T1, then T2 wrote x before T1. Levels
// differ in which transactions are visible (Biswas, Enea: "On the Complexity of Checking
// Transactional Consistency", OOPSLA 2019): the writers of earlier reads (monotonic atomic view),
// the writers of all reads (read atomic), or their transitive closure (causal), plus session
// predecessors if the level has session order. In each session, only the last visible writer of the
// key matters (Møldrup, Pavlogiannis: "AWDIT", PLDI 2025).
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

// The write of `seen` to `key` precedes the version that `reader` observed.
struct Conclusion {
  uint32_t seen = 0;
  uint32_t found = 0;  // an index into Versions::writes(), or kInitial
  uint32_t reader = 0;
  uint32_t key = 0;
};

// The transaction order that a level between kReadCommitted and kPrefix implies.
struct VisibleOrder {
  // Set if a reader missed a visible write under every possible version order.
  std::optional<Conclusion> contradiction;
  // The wr, session and inferred edges; the latter name their witnesses. A cycle violates the
  // level.
  OrderGraph graph;
};
// For kCausal, `known` must have no cycle that weaker levels forbid.
VisibleOrder visible_order(const History& history, const Versions& versions,
                           const OrderGraph& known, const LevelInfo& level);

// The cycle for `one`: the reader, the writer that it missed, and the path that made it visible.
Circle seen_and_missed(const History& history, const OrderGraph& known, const LevelInfo& level,
                       const Conclusion& one);

class Visibility {
 public:
  // `history` and `versions` must outlive this object.
  Visibility(const History& history, const Versions& versions);

  // For kMonotonicAtomicView, kReadAtomic and kCausal. For kCausal, `order` must be a topological
  // order of the wr and session edges. For lists, returns only the conclusions that contradict the
  // order of the elements.
  std::vector<Conclusion> conclude(Strength strength, Along along,
                                   const std::vector<uint32_t>& order);

 private:
  static constexpr uint32_t kNone = ~0u;

  struct Read {
    uint32_t key = 0;
    uint32_t found = 0;
    uint32_t step = 0;
    uint32_t writer = kNone;  // the transaction that it read from
  };
  struct Write {
    uint32_t key = 0;
    uint32_t write = 0;
  };
  struct Position {  // a transaction's position in its session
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
  std::vector<uint32_t> first_read_;  // per transaction
  std::vector<Read> reads_;           // in the order of their steps
  std::vector<uint32_t> first_write_;
  std::vector<Write> writes_;        // the final write to each key, sorted by key
  std::vector<Position> positions_;  // per transaction
  std::vector<uint32_t> before_;     // its session predecessor, or kNone
  uint32_t sessions_ = 0;
  std::vector<std::vector<SessionWrite>> written_;  // per key, by session and position
  std::vector<Conclusion> conclusions_;
  std::vector<Read> by_key_;    // for from_reads()
  std::vector<uint32_t> done_;  // for from_reads()
};

}  // namespace seedbed
