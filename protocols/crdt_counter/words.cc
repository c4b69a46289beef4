#include "protocols/crdt_counter/words.h"

#include <fmt/format.h>

#include "protocols/crdt_counter/crdt_counter.pb.h"
#include "protocols/crdt_counter/own_file.h"
#include "sim/check/payload.h"

namespace seedbed::crdt_counter {
namespace {

// "k1 n1:+3-0 n2:+1-0": whose counting, and how much.
template <class Counters>
std::string in_words(const Counters& counters) {
  std::string text;
  for (const Counter& counter : counters) {
    text += (text.empty() ? "" : "; ") + counter.key();
    for (const Entry& entry : counter.entries()) {
      text += fmt::format(" n{}:+{}-{}", entry.replica(), entry.added(), entry.taken());
    }
    for (const Gift& gift : counter.gifts()) {
      text += fmt::format(" n{}>n{}:{}", gift.from(), gift.to(), gift.amount());
    }
  }
  return text.empty() ? "no news" : text;
}

std::string in_words(const Move::Request& request) {
  std::string text;
  for (const Change& change : request.changes()) {
    text += fmt::format("{}{}{:+}", text.empty() ? "" : " ", change.key(), change.amount());
  }
  return text;
}

}  // namespace

std::string content(const TraceEvent& event) {
  if (event.kind == EventKind::kDurable) {
    const Result<OwnState> own = own_state_from(event.bytes);
    if (!own) return "";
    StoredState stored;
    store(own->counters, stored.mutable_counters());
    return in_words(stored.counters());
  }
  if (const auto* more = payload_as<Increment::Request>(event)) {
    return fmt::format("{}+{} (operation {})", more->key(), more->amount(), more->operation());
  }
  if (const auto* less = payload_as<Decrement::Request>(event)) {
    return fmt::format("{}-{} (operation {})", less->key(), less->amount(), less->operation());
  }
  if (const auto* read = payload_as<Read::Request>(event)) return read->key();
  if (const auto* read = payload_as<Read::Response>(event)) return fmt::format("{}", read->value());
  if (const auto* move = payload_as<Move::Request>(event)) return in_words(*move);
  if (const auto* move = payload_as<Move::Response>(event)) {
    return move->answer() == COUNTED ? "counted" : "refused";
  }
  if (const auto* all = payload_as<ReadAll::Response>(event)) {
    std::string text;
    for (const int64_t value : all->values())
      text += fmt::format("{}{:+}", text.empty() ? "" : " ", value);
    return text;
  }
  if (const auto* news = payload_as<Gossip>(event)) {
    if (news->confirms() == 0) return in_words(news->counters());
    // The upper half of a number is the incarnation that gave it.
    return fmt::format("delta, marked for incarnation {} of its receiver: {}",
                       news->confirms() >> 32, in_words(news->counters()));
  }
  if (const auto* lent = payload_as<Lend::Response>(event))
    return in_words(lent->news().counters());
  return "";
}

}  // namespace seedbed::crdt_counter
