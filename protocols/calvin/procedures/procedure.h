// Procedures: what a transaction does, run by every server that takes part in it. A procedure is a
// client's operation; the log has it with the keys that it may touch. It is a function of what
// these hold: it sees no clock, no chance, and no server.
//
//   const std::string procedure = encode(operation);
//   const Request request = declare({.client = 7, .number = 1}, procedure, home, peek);
//   const Outcome outcome = run(request, reads, ...);          // the same wherever it is run
//
// Which keys a transaction touches may depend on what it reads. Then a reconnaissance finds out
// what they are at the moment (section 3.2.1); if that has changed when it is run, the transaction
// changes nothing but that it is to be put in order again.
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

// What keys hold now, more or less. May block.
using Peek = std::function<Result<std::vector<Value>>(const std::vector<std::string>& keys)>;

// Whether the keys that it touches depend on what is there.
bool depends_on_data(std::string_view procedure);
bool depends_on_data(const Operation& operation);
// Whether it may change anything.
bool writes(std::string_view procedure);
bool writes(const Operation& operation);

// Blocks as `peek` does. The request with its footprint, found by a run that changes nothing.
// Nothing if peek failed.
std::optional<Request> declare(Request request, const Peek& peek);
// The same for who has decoded its procedure already.
std::optional<Request> declare(Request request, const Operation& operation, const Peek& peek);

struct Outcome {
  // It touched what it had not declared: it is in `writes` that it must be run again.
  bool restarts = false;
  bool too_late = false;  // the client has done something else since
  std::string answer;     // for the client, if neither
  Values writes;          // of all partitions
  Footprint touched;
};

// Where it is run.
struct Participant {
  Partition self{};
  uint32_t partitions = 1;
  bool leads = false;
  Rules rules = Rules();
};
// `reads`: what all of the declared keys hold.
Outcome run(const Request& request, const Values& reads, const Participant& participant);

// Where a partition keeps what must be put in order again, a request for each client.
inline constexpr std::string_view kAgain = "again/";
// And what each client did last there (carry_out_once() in sim/workload/transaction.h).
inline constexpr std::string_view kLast = "last/";

}  // namespace seedbed::calvin
