// Store: what a service keeps, as a value that is made from records. A record is one local
// transaction, and has all that it changes: rows, the answer in the inbox, and what somebody
// outside must yet be asked, in the outbox. So a crash leaves all of it or nothing.
//
//   Store store;
//   store.take(kTransaction, encode(transaction));     // what a request does, and a recovery
//   store.rows().at("apples/shelf")
//
// Rows are numbers, as in an account book: what leaves one row comes to another.
//
// Services that nobody asks tell each other what they have done. Such events are in the same
// transaction as the deed, in a table that is read by position. Their numbers are given before the
// transaction commits (sequence.h).
//
// It shows in maps of strings what a PackedStore holds; who needs no maps takes that alone.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "protocols/services/packed_store.h"
#include "protocols/services/transaction.h"

namespace seedbed::services {

class Store {
 public:
  // False if no service has written the record.
  bool take(uint8_t type, std::string_view payload);

  const Rows& rows() const { return rows_; }
  const std::map<std::string, Entry>& inbox() const { return inbox_; }
  Entry entry(const std::string& key) const { return packed_.entry(key).copy(); }
  // The outbox: by number, oldest first.
  const std::map<uint64_t, Request>& posts() const { return packed_.posts(); }
  uint64_t last_post() const { return packed_.last_post(); }
  uint64_t token() const { return packed_.token(); }
  // What others have told.
  const Events& heard() const { return heard_; }
  // What others have yet to be told: by number.
  const std::map<uint64_t, Event>& told() const { return told_; }
  // Up to where that table was read: nobody looks there again.
  uint64_t published() const { return packed_.published(); }
  uint64_t last_told() const { return packed_.last_told(); }

  const PackedStore& packed() const { return packed_; }

  std::string bytes() const { return packed_.bytes(); }
  bool restore(std::string_view bytes);

  FieldList fields() const { return packed_.fields(); }
  bool operator==(const Store&) const = default;

 private:
  PackedStore packed_;
  // Copies of its tables.
  Rows rows_;
  std::map<std::string, Entry> inbox_;
  Events heard_;
  std::map<uint64_t, Event> told_;
};

}  // namespace seedbed::services
