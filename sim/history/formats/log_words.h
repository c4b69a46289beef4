// The Kafka workload of Jepsen (jepsen.tests.kafka) and Maelstrom:
//
//   {:f :assign, :value [k]}                      also :subscribe
//   {:f :send,   :value [[:send k v]]}            returns [[:send k [offset v]]]
//   {:f :poll,   :value [[:poll]]}                returns [[:poll {k [[offset v] ...]}]]
//   {:f :txn,    :value [[:poll] [:send k v]]}
//
// A history keeps these values as canonical texts. What an entry has no field for is kept in an
// aside of the process kLogDetails, so that it survives an export.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/history/formats/jepsen/jepsen_op.h"
#include "sim/history/log_operation.h"

namespace seedbed {

inline constexpr std::string_view kLogDetails = "log-client";

// True if an operation with this function and value belongs to the workload.
bool is_log_operation(std::string_view function, const Datum& value);

// The value of the aside for an event of `entry`: a seek, a rebalance, or what an operation that is
// not ok had sent and polled. Returns nullopt if the event has none of these.
std::optional<std::string> log_details(const JepsenOp& op, const Entry& entry);

// True if the history sends or polls, and has no function from outside the workload.
bool speaks_of_logs(const History& history);

// The operations of such a history, in its order; they point into it. Throws ConfigError, with the
// place, if a value is malformed.
std::vector<LogOperation> log_operations(const History& history);

}  // namespace seedbed
