#include "protocols/journey/articles.h"

#include <algorithm>

#include "sim/core/join.h"

namespace seedbed::journey {

std::string to_text(const Articles& articles) { return join_with(articles, " "); }

Articles articles_in(std::string_view text) {
  constexpr std::string_view kSeparators = " {},\"";
  Articles articles;
  for (size_t begin = 0; (begin = text.find_first_not_of(kSeparators, begin)) < text.size();) {
    const size_t end = std::min(text.find_first_of(kSeparators, begin), text.size());
    articles.emplace(text.substr(begin, end - begin));
    begin = end;
  }
  return articles;
}

std::string to_text(const Receipt& receipt) {
  return receipt.outcome + ": " + to_text(receipt.articles);
}

Receipt receipt_in(std::string_view text) {
  const size_t colon = std::min(text.rfind(':'), text.size());
  return {.outcome = std::string(text.substr(0, colon)),
          .articles = articles_in(text.substr(std::min(colon + 1, text.size())))};
}

}  // namespace seedbed::journey
