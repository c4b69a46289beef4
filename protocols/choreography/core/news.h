// News: what services tell each other of an order. Whoever hears of it knows all that he needs.
//
//   const News news{.order = "c7.12", .what = What::kDone, .step = "charge", .input = apples};
//   news.key()                                        // "c7.12/charge/done"
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/services/store.h"

namespace seedbed::choreography {

enum class What : uint8_t {
  kPlaced = 1,  // a customer has ordered
  kDone,        // a step is
  kRefused,     // it has not happened, and never will
  kUndone,      // it is taken back, or was before it came
  kUnwanted,    // somebody would rather have the order taken back, if that is still possible
};
std::string_view to_string(What what);  // "done"

// Who orders, and who cancels, in the place of a step.
inline constexpr std::string_view kCustomer = "customer";

std::string key_of(std::string_view order, std::string_view step, What what);

// News in strings that somebody else keeps: a message, a record or a News.
struct NewsView {
  std::string_view order = {};
  What what{};
  std::string_view step = {};
  std::string_view why = {};
  std::string_view input = {};

  std::string key() const { return key_of(order, step, what); }
  services::Event event() const;
  bool operator==(const NewsView&) const = default;
};

struct News {
  std::string order;
  What what{};
  std::string step;
  std::string why = {};
  std::string input = {};  // what is ordered

  std::string key() const { return key_of(order, step, what); }
  // NOLINTNEXTLINE(google-explicit-constructor): as a string is a string_view
  operator NewsView() const { return {order, what, step, why, input}; }
  bool operator==(const News&) const = default;
};

News copy_of(const NewsView& news);

services::Event to_event(const News& news);
// Nothing if no service has told that.
std::optional<News> news_from(std::string_view body);
// The same without a copy: valid as long as the body.
std::optional<NewsView> news_in(std::string_view body);

}  // namespace seedbed::choreography
