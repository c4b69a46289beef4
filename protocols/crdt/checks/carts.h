// What customers expect of their carts, and do not always get: by what is left at the end.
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

// The last word on an article stands. If not, another device must have changed the cart without
// having heard of that. Evaluates articles.
//
//   NothingLost         what was put into a cart is in it at the end; otherwise that is CRDT-W1
//   NothingComesBack    what was taken out is not; otherwise that is CRDT-W2
//
// The excuse is a concurrent update of the same cart that says the opposite about that article.
// Only a last-writer register may lose an article: the other representations have no excuse.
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

  // What the replica shows at the end that has seen most.
  const ShownState& left_over() const;
  // `deeds`: all that it has seen of that cart.
  void judge(const ShownState& state, const std::string& article, const Deed& last,
             const Deeds& deeds);
  // The update that excuses what is left of `article`; nullptr if there is none.
  const Deed* find_rival(const ShownState& state, const std::string& article, const Deed& last,
                         const Deeds& deeds) const;

  Word word_;
  std::shared_ptr<ShownStates> shown_;
  std::shared_ptr<TrueHistory> history_;
};

// Whoever orders a cart has seen all orders of it before: so nothing is ordered twice. A wiped disk
// takes the orders on it along. Evaluates carts.
class OrderedOnce final : public Checker {
 public:
  OrderedOnce(std::shared_ptr<TrueHistory> history, std::shared_ptr<Disks> disks)
      : Checker("OrderedOnce"), history_(std::move(history)), disks_(std::move(disks)) {}
  EventKinds interests() const override { return Disks::interests().with(EventKind::kProbe); }
  void on_event(const TraceEvent& event) override;
  void finish() override;

 private:
  std::shared_ptr<TrueHistory> history_;
  std::shared_ptr<Disks> disks_;
};

}  // namespace seedbed::crdt
