#include "protocols/choreography/core/news.h"

#include <algorithm>
#include <array>

#include "sim/core/bytes.h"

namespace seedbed::choreography {

std::string_view to_string(What what) {
  static constexpr std::array<std::string_view, 6> kNames{"nothing", "placed", "done",
                                                          "refused", "undone", "unwanted"};
  return kNames.at(static_cast<size_t>(what));
}

std::string key_of(std::string_view order, std::string_view step, What what) {
  const std::string_view verb = to_string(what);
  std::string key(order.size() + step.size() + verb.size() + 2, '/');
  auto next = std::copy(order.begin(), order.end(), key.begin());
  next = std::copy(step.begin(), step.end(), next + 1);
  std::copy(verb.begin(), verb.end(), next + 1);
  return key;
}

services::Event to_event(const News& news) {
  ByteWriter out;
  out.string(news.order);
  out.u8(static_cast<uint8_t>(news.what));
  out.string(news.step);
  out.string(news.why);
  out.string(news.input);
  return {.key = news.key(), .body = out.take()};
}

std::optional<News> news_from(std::string_view body) {
  ByteReader in(body);
  News news{.order = in.string(),
            .what = static_cast<What>(in.u8()),
            .step = in.string(),
            .why = in.string(),
            .input = in.string()};
  if (news.what < What::kPlaced || news.what > What::kUnwanted || !in.finished())
    return std::nullopt;
  return news;
}

}  // namespace seedbed::choreography
