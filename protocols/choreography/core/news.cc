#include "protocols/choreography/core/news.h"

#include <algorithm>
#include <array>

#include "sim/core/codec.h"

namespace seedbed::choreography {

namespace {

void write_key(std::string& key, std::string_view order, std::string_view step,
               std::string_view verb) {
  key.resize(order.size() + step.size() + verb.size() + 2);
  auto next = std::copy(order.begin(), order.end(), key.begin());
  *next++ = '/';
  next = std::copy(step.begin(), step.end(), next);
  *next++ = '/';
  std::copy(verb.begin(), verb.end(), next);
}

}  // namespace

std::string_view to_string(What what) {
  static constexpr std::array<std::string_view, 6> kNames{"nothing", "placed", "done",
                                                          "refused", "undone", "unwanted"};
  return kNames.at(static_cast<size_t>(what));
}

std::string key_of(std::string_view order, std::string_view step, What what) {
  std::string key;
  write_key(key, order, step, to_string(what));
  return key;
}

std::string_view NewsView::key_in(std::string& buffer) const {
  write_key(buffer, order, step, to_string(what));
  return buffer;
}

News copy_of(const NewsView& news) {
  return {.order = std::string(news.order),
          .what = news.what,
          .step = std::string(news.step),
          .why = std::string(news.why),
          .input = std::string(news.input)};
}

services::Event NewsView::event() const { return {.key = key(), .body = Codec::encode(*this)}; }

services::Event to_event(const News& news) { return NewsView(news).event(); }

std::optional<NewsView> news_in(std::string_view body) {
  std::optional<NewsView> news = Codec::decode<NewsView>(body);
  if (news && (news->what < What::kPlaced || news->what > What::kUnwanted)) news.reset();
  return news;
}

std::optional<News> news_from(std::string_view body) {
  const std::optional<NewsView> news = news_in(body);
  if (!news) return std::nullopt;
  return copy_of(*news);
}

}  // namespace seedbed::choreography
