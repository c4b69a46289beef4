// Reactions: how a service responds to an event. There is no coordinator. Each service executes its
// own steps of the definition (protocols/parts/shop/definition.h), and knows only the events that
// it has received, in any order. The guarantee is that of Garcia-Molina and Salem, "Sagas", SIGMOD
// 1987, section 1; choreography is described in Richardson, "Microservices Patterns", 2018, chapter
// 4.
//
//   const Known known(store.heard(), "c7.12");
//   for (const Deed& deed : react(order_saga(), "payment", known, news)) ...      // charge
//
// A step starts when all its dependencies are done. A step is compensated when no step that depends
// on it is in effect, or still can be. A request to abort goes to the pivot's service, which
// refuses the pivot unless it has already executed it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "protocols/choreography/core/news.h"
#include "protocols/parts/services/packed_store.h"
#include "protocols/parts/shop/definition.h"

namespace seedbed::choreography {

// The events of one order that a service has received. Must not outlive those events.
class Known {
 public:
  Known(const services::Events& heard, std::string order)
      : order_(std::move(order)), heard_(&heard) {}
  // Valid until the store is changed.
  Known(const services::PackedStore& store, std::string_view order)
      : order_(order), heard_(store.heard().starting_with(order_ + "/")) {}

  bool has(const std::string& step, What what) const;
  const std::string& order() const { return order_; }
  // Returns the reason why the order was aborted, or nothing if no step is known to be refused.
  std::optional<std::string> refusal() const;
  // Returns the encoded order, or an empty string if no received event carries it.
  std::string input() const;

 private:
  // Returns the first event for which `says_so` is true.
  std::optional<NewsView> find(bool (*says_so)(const NewsView& news)) const;

  using OfOrder = services::EventTable::Range;  // a handful

  std::string order_;
  std::variant<const services::Events*, OfOrder> heard_;
};

// A step to execute or to compensate.
struct Deed {
  uint32_t step = 0;
  bool undo = false;
  std::string why = {};  // the reason, if the pivot is to be refused

  bool operator==(const Deed&) const = default;
};

// Returns the steps that `service` must execute or compensate on receiving `news`.
std::vector<Deed> react(const saga::Definition& definition, std::string_view service,
                        const Known& known, const News& news);
// Like react(), for a view.
std::vector<Deed> deeds_for(const saga::Definition& definition, std::string_view service,
                            const Known& known, const NewsView& news);

// Returns the services that subscribe to `news`.
std::vector<std::string> listeners(const saga::Definition& definition, const News& news);
// Like listeners(), as views of the names in `definition`.
std::vector<std::string_view> listeners_of(const saga::Definition& definition,
                                           const NewsView& news);

// True if, as far as `known` shows, `step` is in effect or still may be.
bool may_stand(const saga::Definition& definition, const Known& known, uint32_t step);

// True if the pivot is done, so that the order will complete.
bool is_certain(const saga::Definition& definition, const Known& known);
// True if the order is completed or fully compensated.
bool is_over(const saga::Definition& definition, const Known& known);

// Returns the index of the step called `name`, or the number of steps if there is none.
uint32_t find_step(const saga::Definition& definition, std::string_view name);

}  // namespace seedbed::choreography
