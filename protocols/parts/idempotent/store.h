// idempotent::Store: a map from strings to strings, with a deduplication table.
//
//   Store store;
//   store.apply(command).executed;      // true
//   store.apply(command).executed;      // false: the duplicate gets the stored answer
//
// The table holds each client's last operation and its answer, so an operation
// executes once however often it is retried. The table is part of the state: it
// is replicated, saved and restored together with the data.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace seedbed::idempotent {

enum class Function : uint8_t {
  kNothing = 1,  // a no-op that belongs to no client
  kPut,
  kAppend,
  kCas,
  kDelete,
  kControl,  // for the table around the store (protocols/parts/movable); `value` has its bytes
};

struct Command {
  Function function = Function::kNothing;
  uint64_t client = 0;    // the requesting client
  uint64_t sequence = 0;  // the client's number of the operation, from 1
  std::string key;
  std::string value;
  std::optional<std::string> expected;  // kCas; nothing: the key must have no value

  bool operator==(const Command&) const = default;
};

// Canonical: equal commands have equal bytes, and nothing else decodes.
std::string encode(const Command& command);
std::optional<Command> decode_command(std::string_view bytes);

// The numeric values are part of the wire format.
enum class Status : uint8_t {
  kDone = 1,
  kMismatch,    // kCas found another value
  kSuperseded,  // not executed: its client has since sent a later operation
  // Refusals of the table around the store. The command was not executed.
  kWrongStore,  // the key belongs to another store
  kPaused,      // the key is about to move
};

struct Outcome {
  Status status = Status::kDone;
  bool executed = false;  // false also if it was answered from the table
};

// The store's safety rules. Only the mutants of protocols built on the store disable one.
struct Rules {
  bool overwrites = true;          // a write is carried out also if its key has a value
  bool answers_from_table = true;  // an operation in the table is not executed again
  bool saves_status = true;        // data() includes the status of each answer in the table
};

class Store {
 public:
  // The last operation of a client.
  struct Answer {
    uint64_t sequence = 0;
    Status status = Status::kDone;
  };

  explicit Store(const Rules& rules = {}) : rules_(rules) {}

  Outcome apply(const Command& command);
  // These import state from another store. Of two answers to one client, the later one is kept.
  void install(const std::string& key, const std::optional<std::string>& value);
  void adopt(uint64_t client, const Answer& answer);

  // Valid until the next change; null: the key has no value.
  const std::string* value(const std::string& key) const;
  // The status of the client's operation; nothing unless it is that client's last operation.
  std::optional<Status> answered(uint64_t client, uint64_t sequence) const;

  // The state as it is in memory, for descriptions that must not go through data().
  const std::map<std::string, std::string>& values() const { return values_; }
  const std::map<uint64_t, Answer>& answers() const { return answers_; }  // by client

  // Data and table, as bytes; equal states have equal bytes.
  std::string data() const;
  uint64_t hash() const;
  // Restores the result of data(). Returns false and changes nothing if `data` is malformed.
  bool restore(std::string_view data);

 private:
  Status execute(const Command& command);

  Rules rules_;
  std::map<std::string, std::string> values_;
  std::map<uint64_t, Answer> answers_;  // by client
};

}  // namespace seedbed::idempotent
