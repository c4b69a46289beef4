// Reactions: what a service does when it hears of an order. Nobody leads: each does its own steps,
// by the same definition that an orchestrator goes by (protocols/saga/definition.h), and knows only
// what has come to it, in whatever order.
//
//   const Known known(store.heard(), "c7.12");
//   for (const Deed& deed : react(order_saga(), "payment", known, news)) ...      // charge
//
// Forward: a step begins when all those are done after which it comes. Back: a step is taken back
// when none of those that come after it can stand any more. The pivot decides: whoever wants an
// order taken back asks its service, which refuses the step if it has not done it yet.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "protocols/choreography/core/news.h"
#include "protocols/saga/definition.h"
#include "protocols/services/packed_store.h"
#include "protocols/services/store.h"

namespace seedbed::choreography {

// What somebody has heard of one order. Must not outlive the events.
class Known {
 public:
  Known(const services::Events& heard, std::string order)
      : order_(std::move(order)), heard_(&heard) {}
  // Valid until the store is changed.
  Known(const services::PackedStore& store, std::string_view order)
      : order_(order), heard_(store.heard().starting_with(order_ + "/")) {}

  bool has(const std::string& step, What what) const;
  const std::string& order() const { return order_; }
  // Why it will not be completed; nothing as long as nobody has refused a step.
  std::optional<std::string> refusal() const;
  // What is ordered; empty if nobody has said so.
  std::string input() const;

 private:
  // The first event that says so.
  std::optional<NewsView> find(bool (*says_so)(const NewsView& news)) const;

  using OfOrder = services::EventTable::Range;  // a handful

  std::string order_;
  std::variant<const services::Events*, OfOrder> heard_;
};

struct Deed {
  uint32_t step = 0;
  bool undo = false;
  std::string why = {};  // the pivot is to be refused

  bool operator==(const Deed&) const = default;
};

// What `service` does for its steps, now that it has heard that.
std::vector<Deed> react(const saga::Definition& definition, std::string_view service,
                        const Known& known, const News& news);
// The same, of news that somebody else keeps.
std::vector<Deed> deeds_for(const saga::Definition& definition, std::string_view service,
                            const Known& known, const NewsView& news);

// The services for which that matters.
std::vector<std::string> listeners(const saga::Definition& definition, const News& news);
// The same, as views of their names in the definition.
std::vector<std::string_view> listeners_of(const saga::Definition& definition,
                                           const NewsView& news);

// Whether the step has happened, or may yet, and will not be taken back, as far as is known.
bool may_stand(const saga::Definition& definition, const Known& known, uint32_t step);

// Whether the pivot is done: the order will be completed.
bool is_certain(const saga::Definition& definition, const Known& known);
// Whether nothing is left to do for it, either way.
bool is_over(const saga::Definition& definition, const Known& known);

// The step by that name; the number of steps if there is none.
uint32_t find_step(const saga::Definition& definition, std::string_view name);

}  // namespace seedbed::choreography
