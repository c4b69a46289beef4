#include "sim/programs/requests/background.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>

#include "sim/core/hash.h"
#include "sim/core/utf8.h"

namespace seedbed::examples {
namespace {

constexpr size_t kMaxShownMessageBytes = 60;

// Leaves out each word that has a digit, and each that is hexadecimal, as a part of a UUID may be.
uint64_t form_of_text(std::string_view text) {
  const auto is_in_word = [](unsigned char c) { return std::isalnum(c) != 0; };
  uint64_t form = 1;
  while (!text.empty()) {
    const auto length = std::ranges::find_if_not(text, is_in_word) - text.begin();
    const std::string_view word = text.substr(0, std::max<size_t>(length, 1));
    const bool is_number = word.find_first_of("0123456789") != std::string_view::npos ||
                           word.find_first_not_of("abcdef") == std::string_view::npos;
    form = hash_bytes(is_number ? "" : word, form);
    text.remove_prefix(word.size());
  }
  return form;
}

uint64_t key_of_services(const Exchange& exchange) {
  return hash_bytes(exchange.role(), hash_bytes(exchange.peer()));
}

uint64_t key_of_exchange(const Exchange& exchange, bool message_varies, bool reply_varies) {
  const auto key = [](const std::string& text, bool varies) {
    return varies ? form_of_text(text) : hash_bytes(text);
  };
  return mix(mix(key_of_services(exchange), key(exchange.message(), message_varies)),
             key(exchange.reply(), reply_varies));
}

std::string told(const Exchange& exchange) {
  return fmt::format("{} `{}`", exchange.peer(),
                     cut_with_dots(exchange.message(), kMaxShownMessageBytes));
}

}  // namespace

uint64_t form_of_message(const Exchange& exchange) {
  return mix(key_of_services(exchange), form_of_text(exchange.message()));
}

IdleKeys idle_keys_of(const Exchanges& idle) {
  struct Texts {
    std::set<std::string_view> messages;
    std::set<std::string_view> replies;
  };
  std::map<uint64_t, Texts> forms;
  for (const Exchange& exchange : idle) {
    Texts& texts = forms[key_of_exchange(exchange, true, true)];
    texts.messages.insert(exchange.message());
    texts.replies.insert(exchange.reply());
  }
  IdleKeys keys;
  for (const Exchange& exchange : idle) {
    const Texts& texts = forms[key_of_exchange(exchange, true, true)];
    keys.insert(key_of_exchange(exchange, texts.messages.size() > 1, texts.replies.size() > 1));
  }
  return keys;
}

bool is_idle(const Exchange& exchange, const IdleKeys& idle) {
  for (const bool message_varies : {false, true}) {
    for (const bool reply_varies : {false, true}) {
      if (idle.contains(key_of_exchange(exchange, message_varies, reply_varies))) return true;
    }
  }
  return false;
}

bool WorkFilter::takes(Exchange& exchange) {
  exchange.set_is_routine(is_idle(exchange, idle_));
  if (exchange.is_routine()) return working_nodes_.erase(exchange.node()) > 0;
  working_nodes_.insert(exchange.node());
  return true;
}

std::string fate_of_work(const Exchanges& due, uint32_t point, const Exchanges& seen) {
  if (point == 0 || point > static_cast<uint32_t>(due.size())) return "";
  std::map<uint64_t, int> surplus;
  for (const Exchange& exchange : seen) ++surplus[form_of_message(exchange)];
  for (const Exchange& exchange : due) --surplus[form_of_message(exchange)];
  const auto surplus_of = [&](const Exchange& exchange) {
    return exchange.message().empty() || exchange.is_routine() ? 0
                                                               : surplus[form_of_message(exchange)];
  };
  const int cut = static_cast<int>(point) - 1;
  // A message that has a reply was sent before its cut.
  for (int i = due[cut].reply().empty() ? cut : cut + 1; i < due.size(); ++i) {
    if (surplus_of(due[i]) < 0) return fmt::format("{} never sent {}", due[i].role(), told(due[i]));
  }
  for (int i = cut; i >= 0; --i) {
    if (surplus_of(due[i]) > 0) return fmt::format("{} sent {} again", due[i].role(), told(due[i]));
  }
  return "";
}

std::string fate_of_request(const Exchanges& due, uint32_t point,
                            const std::set<std::string>& sent) {
  for (int i = static_cast<int>(point); i > 0 && i < due.size(); ++i) {
    if (due[i].peer() != due[static_cast<int>(point) - 1].peer() &&
        !sent.contains(due[i].message()))
      return fmt::format("{} never sent {}", due[i].role(), told(due[i]));
  }
  return "";
}

}  // namespace seedbed::examples
