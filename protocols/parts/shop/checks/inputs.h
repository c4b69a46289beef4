// AsRequested, as far as it holds for all sagas: a saga's input is its client's operation.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "protocols/parts/shop/checks/disks.h"
#include "sim/check/checker.h"
#include "sim/core/hash_map.h"
#include "sim/history/operation.h"

namespace seedbed::saga {

// Returns true if a saga's `input` encodes the client's `operation`.
using InputMatches = bool (*)(const Operation& operation, std::string_view input);
bool is_order_for(const Operation& operation, std::string_view input);

// Evaluates sagas.
class InputsAsRequested : public Checker {
 public:
  InputsAsRequested(DisksPtr disks, InputMatches matches);

  EventKinds interests() const override { return ShopDisks::interests().with(EventKind::kInvoke); }
  void on_event(const TraceEvent& event) override;

 protected:
  const ShopDisks& disks() const { return *disks_; }
  // The greatest number of a saga that `client` has begun.
  uint64_t latest_of(uint32_t client) { return latest_[client]; }

 private:
  void judge_input(const TraceEvent& event, const Logged& start);

  DisksPtr disks_;
  InputMatches matches_;
  size_t next_ = 0;  // cursor in log()
  HashMap<SagaId, Operation> operations_;
  HashMap<uint32_t, uint64_t> latest_;
};

}  // namespace seedbed::saga
