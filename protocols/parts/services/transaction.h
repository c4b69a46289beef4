// Transaction: the changes of one local commit of a service, and their encoding as a log record.
//
//   const std::string record = encode(transaction);
//   TransactionView view;                              // or a Transaction, to keep it
//   if (decode(record, view)) for (const auto& [row, value] : view.rows) ...
//
// A view owns no strings, and is valid as long as the bytes that it was decoded from.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/parts/services/fields.h"
#include "sim/core/bytes.h"

namespace seedbed::services {

struct Request {
  std::string work;    // the workflow: "c7.12"
  std::string key;     // the idempotency key: "c7.12/charge"
  std::string action;  // "charge"
  bool undo = false;   // true for a compensation
  std::string input;   // the workflow's input, such as an encoded order
  uint64_t token = 0;  // the caller's fencing token, greater after each failover; 0 if unfenced

  static Request read(ByteReader& in);
  void write(ByteWriter& out) const;
  bool operator==(const Request&) const = default;
};

// The state of a request in the inbox.
enum class Status : uint8_t {
  kNone,     // not received
  kWaits,    // the provider has not yet answered
  kDone,     // executed
  kRefused,  // refused; it will never be executed
  kUndoing,  // the provider has not yet confirmed the compensation
  kUndone,   // compensated, or a tombstone: the compensation arrived first
};
std::string_view to_string(Status status);  // "being undone"

struct Entry {
  Status status = Status::kNone;
  std::string reason;  // why it was refused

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

// A missing row has the value 0.
using Rows = std::map<std::string, int64_t, std::less<>>;
using RowView = std::pair<std::string_view, int64_t>;

// An event that a service publishes. The key names the workflow, the step and the outcome:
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
  std::string key;                      // the inbox entry to set; empty if none
  Entry entry;                          // its new value
  Rows rows;                            // the new values of the changed rows
  std::vector<Request> posts;           // new requests to the provider
  std::vector<uint64_t> settled;        // numbers of the requests to remove
  uint64_t token = 0;                   // the greatest fencing token seen
  std::vector<Event> heard = {};        // received events
  std::map<uint64_t, Event> told = {};  // new outbox events, by number
  uint64_t published = 0;               // the new outbox cursor; 0 if unchanged

  bool operator==(const Transaction&) const = default;
};

enum RecordType : uint8_t { kTransaction = 1 };
std::string encode(const Transaction& transaction);
// Decodes a record into `transaction`. Returns false if the record is malformed.
bool decode(std::string_view bytes, Transaction& transaction);

// A transaction as a view of its record, which must outlive the view.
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
// Decodes a record into an empty view. Returns false if the record is malformed.
bool decode(std::string_view bytes, TransactionView& transaction);

}  // namespace seedbed::services
