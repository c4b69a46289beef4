#include "sim/check/linear/proposed_order.h"

#include <algorithm>
#include <list>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/linear/key.h"

namespace seedbed {
namespace {

// Builds a linearization of one object, one operation after the other.
class OrderVerifier {
 public:
  explicit OrderVerifier(const LinearKey& key)
      : key_(key), roles_(key.roles_at(kLastEvent)), state_(key.initial()) {}

  bool holds(const ProposedPosition& position) {
    std::vector<std::pair<uint64_t, size_t>> changes;  // position and operation
    for (size_t i = 0; i < roles_.size(); ++i) {
      if (!key_.model().knows(key_.exchange(i))) return false;
      if (roles_[i] == Role::kAbsent) continue;
      if (is_required(i)) open_returns_.insert(entry(i).returned);
      if (key_.model().kind(exchange(i)) == OperationKind::kPure) {
        if (is_required(i)) open_reads_.push_back(i);
      } else if (const std::optional<uint64_t> proposed = position(entry(i))) {
        changes.emplace_back(*proposed, i);
      }
    }
    std::sort(changes.begin(), changes.end());
    for (const auto& [proposed, change] : changes) {
      place_reads();
      if (!place(change)) return false;
    }
    place_reads();
    return open_returns_.empty();
  }

 private:
  const Entry& entry(size_t i) const { return *key_.entries()[i]; }
  bool is_required(size_t i) const { return roles_[i] == Role::kRequired; }
  Exchange exchange(size_t i) const { return is_required(i) ? key_.exchange(i) : key_.question(i); }

  // True if all operations that returned before this one was invoked have their places.
  bool may_come_next(size_t i) const {
    return open_returns_.empty() || entry(i).invoked <= *open_returns_.begin();
  }

  bool place(size_t i) {
    next_state_.clear();
    if (!may_come_next(i) || !key_.model().step(state_, exchange(i), &next_state_)) return false;
    state_.swap(next_state_);
    if (is_required(i)) open_returns_.erase(open_returns_.find(entry(i).returned));
    return true;
  }

  // A read changes nothing, so an early place for it never takes one from another operation.
  void place_reads() {
    for (auto read = open_reads_.begin(); read != open_reads_.end() && may_come_next(*read);) {
      read = place(*read) ? open_reads_.erase(read) : std::next(read);
    }
  }

  const LinearKey& key_;
  std::vector<Role> roles_;
  std::string state_;
  std::string next_state_;
  std::multiset<EventIndex> open_returns_;  // of the required operations without a place
  std::list<size_t> open_reads_;            // those of them that are pure, by invocation
};

}  // namespace

std::optional<uint64_t> verify_proposed_order(const History& history, const Model& model,
                                              const ProposedPosition& position) {
  if (history.order() != Order::kRealTime || !initial_state(model, &history)) return std::nullopt;
  std::map<std::string_view, std::vector<const Entry*>> objects;
  uint64_t ok = 0;
  for (const Entry& entry : history.entries()) {
    objects[model.by_key ? std::string_view(entry.operation.key) : ""].push_back(&entry);
    if (entry.ok()) ++ok;
  }
  for (auto& [name, entries] : objects) {
    const LinearKey key(model, std::move(entries), &history);
    if (!OrderVerifier(key).holds(position)) return std::nullopt;
  }
  return ok;
}

}  // namespace seedbed
