// Store: a PackedStore with std::map copies of its tables, and the overloads that take one.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "protocols/parts/services/desk.h"
#include "protocols/parts/services/outside.h"
#include "protocols/parts/services/packed_store.h"
#include "protocols/parts/services/transaction.h"

namespace seedbed::services {

class Store {
 public:
  // Applies one log record. Returns false if it is malformed.
  bool take(uint8_t type, std::string_view payload);

  const Rows& rows() const { return rows_; }
  const std::map<std::string, Entry>& inbox() const { return inbox_; }
  Entry entry(const std::string& key) const { return packed_.entry(key).copy(); }
  // The pending requests to the provider, by number, oldest first.
  const std::map<uint64_t, Request>& posts() const { return packed_.posts(); }
  uint64_t last_post() const { return packed_.last_post(); }
  uint64_t token() const { return packed_.token(); }
  // The events received from other services.
  const Events& heard() const { return heard_; }
  // The outbox of events that are not yet published, by number.
  const std::map<uint64_t, Event>& told() const { return told_; }
  // The outbox cursor: events with this number or a smaller one are never read again.
  uint64_t published() const { return packed_.published(); }
  uint64_t last_told() const { return packed_.last_told(); }

  const PackedStore& packed() const { return packed_; }

  std::string bytes() const { return packed_.bytes(); }
  bool restore(std::string_view bytes);

  FieldList fields() const { return packed_.fields(); }
  bool operator==(const Store&) const = default;

 private:
  PackedStore packed_;
  // Copies of the tables in packed_.
  Rows rows_;
  std::map<std::string, Entry> inbox_;
  Events heard_;
  std::map<uint64_t, Event> told_;
};

inline Verdict decide(const Store& store, const Actions& actions, const Request& request,
                      const Rules& rules) {
  return decide(store.packed(), actions, request, rules);
}
inline std::optional<Transaction> settle(const Store& store, const Actions& actions, uint64_t post,
                                         const Answer& answer) {
  return settle(store.packed(), actions, post, answer);
}
inline std::optional<Answer> ask_outside(Env& env, const Outside& outside, const Store& store,
                                         uint64_t post) {
  return ask_outside(env, outside, store.packed(), post);
}

}  // namespace seedbed::services
