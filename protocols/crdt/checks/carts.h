// Checks of what customers expect of their carts. They judge the final state of a run.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "protocols/crdt/checks/disks.h"
#include "protocols/crdt/checks/shown_states.h"
#include "protocols/crdt/checks/true_history.h"
#include "sim/check/checker.h"

namespace seedbed::crdt {

// The last operation on an article decides whether the final cart has it. Evaluates articles.
//
//   NothingLost         an article that was last added is in the cart; the weakness is CRDT-W1
//   NothingComesBack    an article that was last removed is not; the weakness is CRDT-W2
//
// The weakness excuses a finding only if a concurrent update of the same cart has the opposite
// effect on that article. Only a last-writer register may lose an article.
class CartsAsLeft final : public Checker {
 public:
  enum class Word : uint8_t { kPutIn, kTakenOut };

  CartsAsLeft(Word word, std::shared_ptr<ShownStates> shown, std::shared_ptr<TrueHistory> history)
      : Checker(word == Word::kPutIn ? "NothingLost" : "NothingComesBack"),
        word_(word),
        shown_(std::move(shown)),
        history_(std::move(history)) {}
  EventKinds interests() const override { return ShownStates::interests(); }
  void on_event(const TraceEvent& event) override;
  void finish() override;

 private:
  using Deeds = std::vector<const Deed*>;

  // Returns the final state of the replica that has seen the most updates.
  const ShownState& left_over() const;
  // `deeds` are the updates of the cart that `state` has seen; `last` is the last one on `article`.
  void judge(const ShownState& state, const std::string& article, const Deed& last,
             const Deeds& deeds);
  // Returns the concurrent update that excuses the final state of `article`, or nullptr.
  const Deed* find_rival(const ShownState& state, const std::string& article, const Deed& last,
                         const Deeds& deeds) const;

  Word word_;
  std::shared_ptr<ShownStates> shown_;
  std::shared_ptr<TrueHistory> history_;
  EventIndex last_report_ = kNoEvent;  // of any replica's state
};

// Each checkout of a cart has observed all earlier ones, so nothing is ordered twice. Orders lost
// with a wiped disk are exempt. Evaluates carts.
class OrderedOnce final : public Checker {
 public:
  OrderedOnce(std::shared_ptr<TrueHistory> history, std::shared_ptr<Disks> disks)
      : Checker("OrderedOnce"), history_(std::move(history)), disks_(std::move(disks)) {}
  EventKinds interests() const override { return Disks::interests().with(EventKind::kProbe); }
  bool needs(Topic topic) const override { return TrueHistory::needs(topic); }
  void on_event(const TraceEvent& event) override;
  void finish() override;

 private:
  std::shared_ptr<TrueHistory> history_;
  std::shared_ptr<Disks> disks_;
};

}  // namespace seedbed::crdt
