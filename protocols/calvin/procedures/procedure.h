// Procedures: the transaction logic that every active participant runs. A procedure is a client's
// operation, and is logged with its read and write sets. It is a deterministic function of the
// values that it reads: it has no access to clocks, randomness or the server.
//
//   const std::string procedure = encode(operation);
//   const Request request = declare({.client = 7, .number = 1}, procedure, home, peek);
//   const Outcome outcome = run(request, reads, ...);          // the same on every server
//
// The keys of a dependent transaction depend on the values that it reads. A reconnaissance query
// predicts them (section 3.2.1). If the prediction is wrong at execution time, the transaction only
// records that it must restart.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/calvin/core/partitioning.h"
#include "protocols/calvin/core/rules.h"
#include "protocols/calvin/core/types.h"
#include "sim/core/result.h"
#include "sim/history/operation.h"

namespace seedbed::calvin {

// Reads the current values of `keys` without locks, so they may be stale. May block.
using Peek = std::function<Result<std::vector<Value>>(const std::vector<std::string>& keys)>;

// True for a dependent transaction: one whose keys depend on stored data.
bool depends_on_data(std::string_view procedure);
bool depends_on_data(const Operation& operation);
// True unless the operation is read-only.
bool writes(std::string_view procedure);
bool writes(const Operation& operation);

// Blocks if `peek` does. Returns `request` with the read and write sets that a
// reconnaissance run finds, or nothing if `peek` fails.
std::optional<Request> declare(Request request, const Peek& peek);
// Like declare() above, for a procedure that is already decoded into `operation`.
std::optional<Request> declare(Request request, const Operation& operation, const Peek& peek);

struct Outcome {
  // True if the procedure accessed an undeclared key. `writes` then only records the restart.
  bool restarts = false;
  bool too_late = false;  // a later operation of the client has been executed
  std::string answer;     // set unless `restarts` or `too_late` is true
  Values writes;          // to all partitions
  Footprint touched;
};

// The server that runs a procedure.
struct Participant {
  Partition self{};
  uint32_t partitions = 1;
  bool leads = false;
  Rules rules = Rules();
};
// Runs the procedure of `request`. `reads` has the values of its whole read set.
Outcome run(const Request& request, const Values& reads, const Participant& participant);

// The prefix of the keys that record pending restarts, one per client and partition.
inline constexpr std::string_view kAgain = "again/";
// The prefix of the keys that record each client's last operation (see carry_out_once() in
// sim/workload/transaction.h).
inline constexpr std::string_view kLast = "last/";

}  // namespace seedbed::calvin
