// An operation of the Kafka workload of Jepsen and Maelstrom. Each key names a log, in which the
// server gives every message an offset. sim/history/formats/log_words.h reads these from a history,
// and sim/check/workloads/log.h judges them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/history/history.h"

namespace seedbed {

struct LogRecord {
  std::string key;
  std::optional<int64_t> offset;  // nullopt: the client was not told
  std::string value;
};

struct LogOperation {
  enum class Kind : uint8_t {
    kTransaction,  // sends, polls or both
    kAssign,       // the consumer reads `keys` from now on
    kSubscribe,    // the server decides which of `keys` the consumer reads, and may change that
  };

  const Entry* entry = nullptr;  // client, outcome and order; owned by the history
  Kind kind = Kind::kTransaction;
  std::vector<std::string> keys;
  bool seeks = false;             // the consumer also moved to the beginning of its logs
  bool polls = false;             // the transaction has a poll, even one that returned nothing
  std::vector<LogRecord> sent;    // in program order
  std::vector<LogRecord> polled;  // in the order in which they were returned
  std::vector<std::string> rebalanced;  // keys that were given or taken during the operation
};

}  // namespace seedbed
