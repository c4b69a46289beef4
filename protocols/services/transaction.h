// Transaction: all that one local commit of a service changes, and the record that says so.
//
//   const std::string record = encode(transaction);
//   TransactionView view;                              // or a Transaction, to keep it
//   if (decode(record, view)) for (const auto& [row, value] : view.rows) ...
//
// A view owns no strings: it lasts as long as what it was read from.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/services/fields.h"
#include "sim/core/bytes.h"

namespace seedbed::services {

struct Request {
  std::string work;    // on whose behalf: "c7.12"
  std::string key;     // of idempotency: "c7.12/charge"
  std::string action;  // "charge"
  bool undo = false;   // it is to be taken back
  std::string input;   // what the work is about
  uint64_t token = 0;  // of whoever asks: who takes over has a greater one; 0: nobody competes

  static Request read(ByteReader& in);
  void write(ByteWriter& out) const;
  bool operator==(const Request&) const = default;
};

// What has become of a request, by its key.
enum class Status : uint8_t {
  kNone,     // it never came
  kWaits,    // somebody outside has yet to do it
  kDone,     //
  kRefused,  // and never will be done
  kUndoing,  // somebody outside has yet to take it back
  kUndone,   // or it was taken back before it came
};
std::string_view to_string(Status status);  // "being undone"

struct Entry {
  Status status = Status::kNone;
  std::string reason;  // kRefused

  bool operator==(const Entry&) const = default;
};
struct EntryView {
  Status status = Status::kNone;
  std::string_view reason;

  Entry copy() const { return {.status = status, .reason = std::string(reason)}; }
  static EntryView read(ByteReader& in) {
    return {.status = static_cast<Status>(in.u8()), .reason = in.string_view()};
  }
  void write(ByteWriter& out) const {
    out.u8(static_cast<uint8_t>(status));
    out.string(reason);
  }
};

// Rows that are not there are 0.
using Rows = std::map<std::string, int64_t, std::less<>>;
using RowView = std::pair<std::string_view, int64_t>;

// What a service tells whoever listens. The key says what it is, and to whom it belongs:
// "c7.12/charge/done".
struct Event {
  std::string key;
  std::string body;

  bool operator==(const Event&) const = default;
};
struct EventView {
  std::string_view key;
  std::string_view body;

  Event copy() const { return {.key = std::string(key), .body = std::string(body)}; }
  static EventView read(ByteReader& in) {
    return {.key = in.string_view(), .body = in.string_view()};
  }
  void write(ByteWriter& out) const {
    out.string(key);
    out.string(body);
  }
};
using Events = std::map<std::string, std::string, std::less<>>;  // by key

struct Transaction {
  std::string key;                      // whose entry it changes; empty: none
  Entry entry;                          // from now on
  Rows rows;                            // what they hold from now on
  std::vector<Request> posts;           // that come to the outbox
  std::vector<uint64_t> settled;        // posts that leave it
  uint64_t token = 0;                   // the greatest one that was seen
  std::vector<Event> heard = {};        // from others
  std::map<uint64_t, Event> told = {};  // to others, by number
  uint64_t published = 0;               // all events up to there have left the table; 0: as before

  bool operator==(const Transaction&) const = default;
};

enum RecordType : uint8_t { kTransaction = 1 };
std::string encode(const Transaction& transaction);
// False if no service has written it.
bool decode(std::string_view bytes, Transaction& transaction);

// A transaction in the bytes of its record, which must outlive it.
struct TransactionView {
  std::string_view key;
  EntryView entry;
  List<RowView> rows;
  List<Request> posts;
  List<uint64_t> settled;
  uint64_t token = 0;
  List<EventView> heard;
  List<std::pair<uint64_t, EventView>> told;
  uint64_t published = 0;

  Transaction copy() const;
};
// Into an empty view. False if no service has written it.
bool decode(std::string_view bytes, TransactionView& transaction);

}  // namespace seedbed::services
