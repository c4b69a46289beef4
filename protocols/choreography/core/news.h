// News: an event about an order. Each event carries the whole order, so a subscriber needs no
// earlier event to act on it.
//
//   const News news{.order = "c7.12", .what = What::kDone, .step = "charge", .input = apples};
//   news.key()                                        // "c7.12/charge/done"
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/parts/services/packed_store.h"

namespace seedbed::choreography {

enum class What : uint8_t {
  kPlaced = 1,  // a customer has placed the order
  kDone,        // a step was executed
  kRefused,     // a step was refused, and will never be executed
  kUndone,      // a step was compensated, possibly before it arrived
  kUnwanted,    // a request to abort the order, if that is still possible
};
std::string_view to_string(What what);  // "done"

// The `step` of the events that a customer publishes: an order and a cancellation.
inline constexpr std::string_view kCustomer = "customer";

std::string key_of(std::string_view order, std::string_view step, What what);

// A News that does not own its strings. They belong to a message, a record or a News.
struct NewsView {
  std::string_view order = {};
  What what{};
  std::string_view step = {};
  std::string_view why = {};
  std::string_view input = {};

  std::string key() const { return key_of(order, step, what); }
  // Like key(), but reuses the memory of `buffer`. Returns a view of it.
  std::string_view key_in(std::string& buffer) const;
  services::Event event() const;
  bool operator==(const NewsView&) const = default;
};

struct News {
  std::string order;
  What what{};
  std::string step;
  std::string why = {};
  std::string input = {};  // the encoded order

  std::string key() const { return key_of(order, step, what); }
  // NOLINTNEXTLINE(google-explicit-constructor): converts like std::string to std::string_view
  operator NewsView() const { return {order, what, step, why, input}; }
  bool operator==(const News&) const = default;
};

News copy_of(const NewsView& news);

services::Event to_event(const News& news);
// Decodes the body of an event. Returns nothing if `body` is malformed.
std::optional<News> news_from(std::string_view body);
// Like news_from(), without copying. The result is valid as long as `body`.
std::optional<NewsView> news_in(std::string_view body);

}  // namespace seedbed::choreography
