// Requests: the operations that a script adds to those of the workload (script.proto).
//
// A request chooses among operations that the scenario's workload draws for a client of its own.
// So it keeps every rule on which the workload's checks rely, such as that values are unique.
//
//   for (const RequestChoice& choice : request_choices(scenario, setup, {.seed = 1, .id = 3})) ...
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/scenario.h"
#include "sim/run/script.pb.h"
#include "sim/workload/client_process.h"

namespace seedbed {

struct RequestChoice {
  Operation operation;
  std::string subject;          // with the function, it names the choice in a script
  std::vector<NodeId> servers;  // that a client can ask first; never empty
};

struct RequestOfRun {
  uint64_t seed = 0;
  uint32_t id = 0;
};

// Ordered by function and subject. Empty if the scenario's clients take no requests.
std::vector<RequestChoice> request_choices(const Scenario& resolved, const Setup& setup,
                                           RequestOfRun request);

// The lines of that client, in the order in which it performs them.
std::vector<const run::Request*> requests_of(const run::Script& script, std::string_view client);

// ConfigError if the line names a time, a node or an operation that the run does not have.
PlannedRequest planned_request(const run::Request& line, const Scenario& resolved, uint64_t seed);

// One line for a reader: "request 3  put k1  by c6 to n2 at 1.2s".
std::string in_words(const run::Request& line);

}  // namespace seedbed
