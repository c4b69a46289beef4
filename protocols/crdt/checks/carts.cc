#include "protocols/crdt/checks/carts.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "sim/history/operation.h"

namespace seedbed::crdt {
namespace {

// As the workload has them. An order concerns them all.
constexpr std::array<std::string_view, 3> kArticles{"apple", "pear", "plum"};

std::vector<std::string> articles_of(const Operation& operation) {
  std::vector<std::string> articles;
  const std::string_view field =
      std::string_view(operation.key).substr(operation.key.rfind('/') + 1);
  for (const std::string_view article : kArticles) {
    const bool named = field == article || operation.argument.find(article) != std::string::npos;
    if (named || operation.function == "checkout") articles.emplace_back(article);
  }
  return articles;
}

// Whether the article stands in the text of a cart, however the cart is kept.
bool is_in(std::string_view cart, const std::string& article) {
  return cart.find(article + ": ") != std::string_view::npos ||
         cart.find(article + "=") != std::string_view::npos;
}

}  // namespace

void CartsAsLeft::on_event(const TraceEvent& event) {
  history_->follow(event);
  shown_->follow(event);
}

void CartsAsLeft::finish() {
  const ShownState& left = left_over();
  std::map<std::string, Deeds> carts;
  for (const auto& [dot, deeds] : history_->all()) {
    if (left.seen.contains(dot)) carts[name_of(deeds.front().key)].push_back(&deeds.front());
  }
  for (auto& [cart, deeds] : carts) {
    std::sort(deeds.begin(), deeds.end(),
              [](const Deed* a, const Deed* b) { return a->event < b->event; });
    std::map<std::string, const Deed*> last;
    for (const Deed* deed : deeds) {
      for (const std::string& article : articles_of(deed->asked)) last[article] = deed;
    }
    for (const auto& [article, deed] : last) judge(left, article, *deed, deeds);
  }
}

void CartsAsLeft::judge(const ShownState& state, const std::string& article, const Deed& last,
                        const Deeds& deeds) {
  const bool puts_in = last.asked.function == kIncrement || last.asked.function == kAdd;
  evaluated();
  if (puts_in != (word_ == Word::kPutIn)) return;
  const std::string cart = name_of(last.key);
  std::string left = "empty";
  for (const auto& [key, value] : state.values) {
    if (name_of(key) == cart && !key.starts_with("orders:")) left = value;
  }
  if (is_in(left, article) == puts_in) return;
  const auto rival = std::find_if(deeds.begin(), deeds.end(), [&](const Deed* other) {
    return other != &last && !other->replaces(last) && !last.replaces(*other);
  });
  const std::string message =
      fmt::format("{} was the last word on {} in the cart of {}, which is {}", last.in_words(),
                  article, cart, left);
  std::vector<Fact> facts{fact(last, "makes " + last.in_words())};
  Contrast contrast{.actual = left,
                    .expected = fmt::format("{} {}", puts_in ? "with" : "without", article),
                    .decided = facts.front()};
  if (rival == deeds.end()) {
    conclude(CheckStatus::kViolation, message, std::move(facts), last.event, std::move(contrast));
    return;
  }
  facts.push_back(
      fact(**rival, fmt::format("makes {}, and has not heard of it", (*rival)->in_words())));
  excuse_by(puts_in ? "CRDT-W1" : "CRDT-W2", CheckStatus::kViolation, message, std::move(facts),
            last.event, std::move(contrast));
}

const ShownState& CartsAsLeft::left_over() const {
  static const ShownState kNothing;
  const ShownState* most = &kNothing;
  for (const auto& [replica, state] : shown_->all()) {
    if (most->seen.updates() < state.seen.updates()) most = &state;
  }
  return *most;
}

void OrderedOnce::on_event(const TraceEvent& event) {
  history_->follow(event);
  disks_->follow(event);
}

void OrderedOnce::finish() {
  const clocks::VersionVector kept = disks_->all();
  std::map<std::string, std::vector<const Deed*>> orders;
  for (const auto& [dot, deeds] : history_->all()) {
    const Deed& order = deeds.back();
    if (kept.contains(dot) && order.key.starts_with("orders:")) orders[order.key].push_back(&order);
  }
  for (const auto& [key, all] : orders) {
    for (size_t i = 0; i < all.size(); ++i) {
      evaluated();
      for (size_t j = 0; j < i; ++j) {
        if (clocks::compare(*all[i], *all[j]) != clocks::Order::kConcurrent) continue;
        const auto text = [](const Deed& order) { return "ordered " + order.argument; };
        conclude(CheckStatus::kViolation,
                 fmt::format("the cart of {} was ordered twice: {} and {}", name_of(key),
                             all[j]->argument, all[i]->argument),
                 {fact(*all[j], text(*all[j])), fact(*all[i], text(*all[i]))}, all[i]->event,
                 {.actual = "two orders that had not seen each other",
                  .expected = "whoever orders has seen all earlier orders",
                  .decided = fact(*all[i], text(*all[i]))});
        return;
      }
    }
  }
}

}  // namespace seedbed::crdt
