// PackedStore: a Store (store.h) that keeps its tables as the bytes of its checkpoint (table.h),
// and so is much faster. Servers and checks use it.
//
//   PackedStore store;
//   store.take(kTransaction, encode(transaction));
//   store.rows().find("apples/shelf").value_or(0)
//
// What is found in its tables are views, which last until the store is changed.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "protocols/services/field_list.h"
#include "protocols/services/table.h"
#include "protocols/services/transaction.h"

namespace seedbed::services {

using RowTable = Table<std::string_view, int64_t>;
using EventTable = Table<std::string_view, std::string_view>;  // bodies by key

class PackedStore {
 public:
  // False if no service has written the record.
  bool take(uint8_t type, std::string_view payload);
  // The same, of a record that has been read.
  void take(const TransactionView& transaction);

  const RowTable& rows() const { return rows_; }
  const Table<std::string_view, EntryView>& inbox() const { return inbox_; }
  EntryView entry(std::string_view key) const;
  // The outbox: by number, oldest first.
  const std::map<uint64_t, Request>& posts() const { return posts_; }
  uint64_t last_post() const { return last_post_; }
  uint64_t token() const { return token_; }
  // What others have told.
  const EventTable& heard() const { return heard_; }
  // What others have yet to be told: by number.
  const Table<uint64_t, EventView>& told() const { return told_; }
  // Up to where that table was read: nobody looks there again.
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
  uint64_t last_post_ = 0;  // number that was given
  uint64_t token_ = 0;
  EventTable heard_;
  Table<uint64_t, EventView> told_;
  uint64_t published_ = 0;
  uint64_t last_told_ = 0;  // number that was committed
};

}  // namespace seedbed::services
