#include "protocols/choreography/core/news.h"

#include <array>

#include "sim/core/bytes.h"

namespace seedbed::choreography {

std::string_view to_string(What what) {
  static constexpr std::array<std::string_view, 6> kNames{"nothing", "placed", "done",
                                                          "refused", "undone", "unwanted"};
  return kNames.at(static_cast<size_t>(what));
}

std::string News::key() const {
  const std::string_view verb = to_string(what);
  std::string key;
  key.reserve(order.size() + step.size() + verb.size() + 2);
  key.append(order).append(1, '/').append(step).append(1, '/').append(verb);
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
  News news;
  news.order = in.string();
  const uint8_t what = in.u8();
  if (what < static_cast<uint8_t>(What::kPlaced) || what > static_cast<uint8_t>(What::kUnwanted)) {
    return std::nullopt;
  }
  news.what = static_cast<What>(what);
  news.step = in.string();
  news.why = in.string();
  news.input = in.string();
  if (!in.finished()) return std::nullopt;
  return news;
}

}  // namespace seedbed::choreography
