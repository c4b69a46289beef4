// CaseProof: proves by cases that a few transactions have no valid order. Each case ends in a
// cycle.
//
//   CaseProof proof(history, level);
//   if (proof.find()) ... proof.steps() ...
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/isolation/circle.h"
#include "sim/check/isolation/order_graph.h"
#include "sim/check/isolation/proof/isolation_certificate.h"
#include "sim/check/isolation/versions.h"
#include "sim/check/isolation/written_keys.h"

namespace seedbed {

class CaseProof {
 public:
  // `history` must outlive this object. `level` must be kPrefix or stronger.
  CaseProof(const History& history, const LevelInfo& level);

  // Returns false if a valid order exists or the proof would be too long.
  bool find() { return refute(written_keys(versions_, level_.strength)); }
  const std::vector<ProofStep>& steps() const { return steps_; }

 private:
  using Keys = std::vector<WrittenKey>;

  bool refute(Keys keys);
  // Infers facts whose negation directly closes a cycle. Returns true if it inferred any.
  bool conclude(Keys* keys);
  bool conclude_order(Keys* keys, size_t key, uint32_t one, uint32_t other);
  bool conclude_source(Keys* keys, size_t key, size_t read);
  bool split(Keys* keys);

  std::optional<Circle> circle(const Keys& keys) const;
  void add(ProofStep::Kind kind, const WrittenKey& key, uint32_t one, uint32_t other,
           const std::optional<Circle>& circle);

  const History& history_;
  const LevelInfo& level_;
  const Versions versions_;
  const OrderGraph known_;
  std::vector<ProofStep> steps_;
};

}  // namespace seedbed
