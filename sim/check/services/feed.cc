// The rules of a feed. Acknowledgements and events together show which message is at which
// position, and each watch is then compared with that sequence.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>

#include "sim/check/services/rules.h"
#include "sim/check/text.h"
#include "sim/core/join.h"
#include "sim/history/long_values.h"

namespace seedbed {
namespace {

std::string feed_position_text(const FeedPosition& position) { return join_with(position, "-"); }

// A position that is known to have a message.
struct FeedSlot {
  std::string text() const {
    return fmt::format("{} at position {}", in_quotes(message), feed_position_text(*position));
  }

  const FeedPosition* position = nullptr;
  std::string_view message;
  const Entry* witness = nullptr;    // of the operations that prove the slot, the first to return
  const Entry* publisher = nullptr;  // null if it is not known
  const FeedSlot* first_known = nullptr;  // of this and all later slots, by their witnesses
};

// All that concerns one value of a message.
struct FeedMessage {
  std::vector<const Entry*> unplaced;  // publishes that have no position, and did not fail
  std::vector<FeedSlot*> unclaimed;    // slots that no publish has returned
  const FeedSlot* claimed = nullptr;   // a slot that has its publish
  const Entry* failed = nullptr;
};

class FeedRules {
 public:
  explicit FeedRules(WorkloadOutcome* outcome) : outcome_(*outcome) {}

  void check(const ServiceOperations& operations) {
    for (const ServiceOperation* operation : operations) collect(*operation);
    for (auto& [position, slot] : slots_) {
      if (slot.publisher == nullptr) {
        messages_[slot.message].unclaimed.push_back(&slot);
      } else {
        messages_[slot.message].claimed = &slot;
      }
    }
    for (auto& [text, message] : messages_) match_publishes(message);
    check_real_time_order();
    for (const ServiceOperation* operation : operations) {
      if (operation->is_ok(ServiceFunction::kWatch)) check_watch(*operation);
    }
    check_unplaced_messages();
  }

 private:
  void collect(const ServiceOperation& operation) {
    for (const FeedEvent& event : operation.events)
      place({.position = &event.position, .message = event.message, .witness = operation.entry});
    if (operation.function != ServiceFunction::kPublish) return;
    if (operation.position) {
      place({.position = &*operation.position,
             .message = *operation.subject,
             .witness = operation.entry,
             .publisher = operation.entry});
    } else if (operation.failed()) {
      messages_[*operation.subject].failed = operation.entry;
    } else {
      messages_[*operation.subject].unplaced.push_back(operation.entry);
    }
  }

  void place(const FeedSlot& seen) {
    const auto [at, is_new] = slots_.try_emplace(*seen.position, seen);
    if (is_new) return;
    FeedSlot& slot = at->second;
    const bool is_given_twice = slot.publisher != nullptr && seen.publisher != nullptr;
    if (is_given_twice || slot.message != seen.message) {
      const Entry* other = is_given_twice ? slot.publisher : slot.witness;
      return outcome_.add("conflicting-position", {other, seen.witness}, [&] {
        return fmt::format("position {} has {} for a {} by {}, and {} for a {} by {}",
                           feed_position_text(*slot.position),
                           in_quotes_beside(slot.message, seen.message), other->operation.function,
                           client_name(other->client), in_quotes_beside(seen.message, slot.message),
                           seen.witness->operation.function, client_name(seen.witness->client));
      });
    }
    slot.witness = first_to_return(slot.witness, seen.witness);
    if (seen.publisher != nullptr) slot.publisher = seen.publisher;
  }

  // Each slot needs a publish of its own that began before the slot was seen. Pairing both in the
  // order of time succeeds if any pairing does.
  void match_publishes(FeedMessage& message) {
    std::stable_sort(message.unclaimed.begin(), message.unclaimed.end(),
                     [](const FeedSlot* a, const FeedSlot* b) {
                       return a->witness->returned < b->witness->returned;
                     });
    auto next = message.unplaced.begin();
    for (FeedSlot* slot : message.unclaimed) {
      if (next == message.unplaced.end() || (*next)->invoked > slot->witness->returned) {
        report_unpublished(*slot, message);
        continue;
      }
      const Entry* publish = *next++;
      message.claimed = slot;
      if (message.unplaced.size() > 1) continue;
      slot->publisher = publish;
      if (publish->ok()) slot->witness = first_to_return(slot->witness, publish);
    }
  }

  void report_unpublished(const FeedSlot& slot, const FeedMessage& message) {
    const std::string client = client_name(slot.witness->client);
    if (message.claimed != nullptr) {
      return outcome_.add("duplicate-message", {message.claimed->witness, slot.witness}, [&] {
        return fmt::format("{} received {}; it is also at position {}, and was not published again",
                           client, slot.text(), feed_position_text(*message.claimed->position));
      });
    }
    outcome_.add("phantom-event", {message.failed, slot.witness}, [&] {
      return fmt::format("{} received {}, but {}", client, slot.text(),
                         message.failed ? "its publish failed" : "nobody had published it");
    });
  }

  // Also sets `first_known` in each slot.
  void check_real_time_order() {
    const FeedSlot* first = nullptr;
    for (auto at = slots_.rbegin(); at != slots_.rend(); ++at) {
      FeedSlot& slot = at->second;
      if (first == nullptr || slot.witness->returned <= first->witness->returned) first = &slot;
      slot.first_known = first;
      if (slot.publisher == nullptr || !precedes(*first->witness, *slot.publisher)) continue;
      outcome_.add("stale-position", {first->witness, slot.publisher}, [&] {
        return fmt::format("{} published {}, although the feed had reached position {} before",
                           client_name(slot.publisher->client), slot.text(),
                           feed_position_text(*first->position));
      });
    }
  }

  // The first slot beyond `cursor`. Returns nullptr if there is none, or no cursor.
  const FeedSlot* slot_after(const std::optional<FeedPosition>& cursor) const {
    const auto next = cursor ? slots_.upper_bound(*cursor) : slots_.end();
    return next == slots_.end() ? nullptr : &next->second;
  }

  void check_watch(const ServiceOperation& watch) {
    const std::string client = client_name(watch.entry->client);
    std::optional<FeedPosition> cursor = watch.after;
    for (const FeedEvent& event : watch.events) {
      const auto step = [&] {
        return fmt::format("{} watched after position {}, and received position {}", client,
                           feed_position_text(*cursor), feed_position_text(event.position));
      };
      if (cursor && event.position <= *cursor) {
        outcome_.add("old-event", {watch.entry}, step);
        continue;
      }
      if (const FeedSlot* next = slot_after(cursor); next && *next->position < event.position) {
        outcome_.add("missed-event", {next->witness, watch.entry},
                     [&] { return fmt::format("{} without {}", step(), next->text()); });
      }
      cursor = event.position;
      if (const Entry* publisher = slots_.at(event.position).publisher)
        watched_until_ = std::max(watched_until_, publisher->invoked);
    }
    if (watch.end) watched_until_ = std::max(watched_until_, watch.entry->invoked);
    const FeedSlot* next = slot_after(cursor);
    if (next == nullptr) return;
    if (watch.through && *next->position <= *watch.through) {
      outcome_.add("early-progress", {next->witness, watch.entry}, [&] {
        return fmt::format("{} was told that it had all up to position {}, but had not received {}",
                           client, feed_position_text(*watch.through), next->text());
      });
    } else if (watch.end && precedes(*next->first_known->witness, *watch.entry)) {
      outcome_.add("lost-message", {next->first_known->witness, watch.entry}, [&] {
        return fmt::format("{} reached the end of the feed at position {}, without {}", client,
                           feed_position_text(*cursor), next->first_known->text());
      });
    }
  }

  // A message without a position that no watch received is lost, or lies where none has looked.
  void check_unplaced_messages() {
    for (const auto& [text, message] : messages_) {
      const auto due = std::count_if(message.unplaced.begin(), message.unplaced.end(),
                                     [&](const Entry* publish) {
                                       return publish->ok() && publish->returned < watched_until_;
                                     });
      if (due <= std::ssize(message.unclaimed)) continue;
      outcome_.undecided = fmt::format(
          "{} was acknowledged, and may be lost: no watch received it, and its publish has no "
          "position",
          in_quotes(text));
    }
  }

  WorkloadOutcome& outcome_;
  std::map<FeedPosition, FeedSlot> slots_;
  std::map<std::string_view, FeedMessage> messages_;
  // Some watch has got beyond every message that was acknowledged before this event.
  EventIndex watched_until_{};
};

}  // namespace

void check_feed(const ServiceObject& feed, WorkloadOutcome* outcome) {
  FeedRules(outcome).check(feed.operations);
}

}  // namespace seedbed
