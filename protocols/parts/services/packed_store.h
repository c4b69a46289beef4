// PackedStore: the state of a service, built from log records. A record is one local transaction
// and holds all its changes: the rows, the answer in the inbox, and the outbox entries for an
// external provider. A crash therefore keeps all of them or none.
//
//   PackedStore store;
//   store.take(kTransaction, encode(transaction));     // for a request, and in recovery
//   store.rows().find("apples/shelf").value_or(0)
//
// Rows are numbers, as in a ledger: an amount that leaves one row is added to another.
//
// Choreographed services publish events. An event is committed in the transaction that it reports,
// to an outbox table that is read with a cursor. Its number is assigned before the transaction
// commits (sequence.h).
//
// The tables are kept in their checkpoint encoding (table.h).
// Look-ups return views, which are valid until the store changes.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "protocols/parts/machine/field_list.h"
#include "protocols/parts/services/table.h"
#include "protocols/parts/services/transaction.h"

namespace seedbed::services {

using RowTable = Table<std::string_view, int64_t>;
using EventTable = Table<std::string_view, std::string_view>;  // bodies by key

class PackedStore {
 public:
  // Applies one log record. Returns false if it is malformed.
  bool take(uint8_t type, std::string_view payload);
  // Applies a decoded record.
  void take(const TransactionView& transaction);

  const RowTable& rows() const { return rows_; }
  const Table<std::string_view, EntryView>& inbox() const { return inbox_; }
  EntryView entry(std::string_view key) const;
  // The pending requests to the provider, by number, oldest first.
  const std::map<uint64_t, Request>& posts() const { return posts_; }
  uint64_t last_post() const { return last_post_; }
  uint64_t token() const { return token_; }
  // The events received from other services.
  const EventTable& heard() const { return heard_; }
  // The outbox of events that are not yet published, by number.
  const Table<uint64_t, EventView>& told() const { return told_; }
  // The outbox cursor: events with this number or a smaller one are never read again.
  uint64_t published() const { return published_; }
  uint64_t last_told() const { return last_told_; }

  std::string bytes() const;
  bool restore(std::string_view bytes);

  FieldList fields() const;
  bool operator==(const PackedStore&) const = default;

 private:
  void take_events(const TransactionView& transaction);

  RowTable rows_;
  Table<std::string_view, EntryView> inbox_;
  std::map<uint64_t, Request> posts_;
  uint64_t last_post_ = 0;  // the last number assigned in posts_
  uint64_t token_ = 0;
  EventTable heard_;
  Table<uint64_t, EventView> told_;
  uint64_t published_ = 0;
  uint64_t last_told_ = 0;  // the greatest committed event number
};

}  // namespace seedbed::services
