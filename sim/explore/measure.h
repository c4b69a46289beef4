// Measures: what operations cost and what clients get, in virtual time, over many runs of a
// scenario. Systems that do the same work under the same faults can be held beside each other.
//
//   const Measures measures = measure(scenario, {.count = 100});
//   median(measures.operations.at("transfer").latencies)
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/explore/read_anomalies.h"
#include "sim/run/scenario.h"
#include "sim/run/verdict.h"

namespace seedbed {

// Of all operations with the same function.
struct OperationMeasures {
  uint64_t asked = 0;
  std::vector<Duration> latencies;  // of those that ended ok and were asked in peace
  // That operations set off, until kPatience after their end: directly or by what they caused.
  uint64_t messages = 0;
  std::vector<Duration> latencies_under_faults = {};  // of the other operations that ended ok
  uint64_t ok_under_load = 0;                         // ended ok within Measures::load_time
  // Of the operations that ended ok, with faults or without: those that began after kWarmUp and
  // ended before faults.end_ms. At that time a run may take servers away for good.
  std::vector<Duration> warm_latencies = {};
};

// A client is served unless it has asked for more than kPatience without an answer that is ok. By
// time, not by operations: who waits asks nothing else, and would hardly count.
struct Service {
  Duration time{};  // of all clients together
  Duration unserved{};
};

// Of all spans (sim/run/protocol.h) with the same name.
struct SpanMeasures {
  std::vector<Duration> lengths;  // of those that did not end as well, until the end of the run
  uint64_t open = 0;              // how many did not end
};

struct Measures {
  static constexpr Duration kPatience = 500ms;
  static constexpr Duration kWarmUp = 1s;  // enough for the first elections

  std::array<uint64_t, kVerdicts> verdicts{};
  // In how many runs each check found something, excused or not; and under which id it was excused.
  std::map<std::string, uint64_t> broken;
  std::map<std::string, std::string> weaknesses;
  std::map<std::string, OperationMeasures> operations;  // by function
  Service in_peace;
  Service under_faults;                       // while a fault that lasts was on
  std::map<std::string, SpanMeasures> spans;  // by name
  // All functions together. Operations that a server performs on another component are left out,
  // but their messages count.
  OperationMeasures of_clients = {};
  // Summed over the runs: from the first invocation to the last return, among the
  // operations invoked before faults.end_ms. Clients idle between that and their final operations.
  Duration load_time{};
  std::map<std::string, uint64_t> probes = {};   // how often each was reached, in all runs
  std::map<std::string, uint64_t> checked = {};  // in how many runs each check took part
  std::map<Verdict, uint64_t> first_seeds = {};  // the first seed that ended with each verdict
  ReadAnomalies anomalies = {};                  // among the operations of clients
  // Of the messages that operations caused: those that each run's busiest server sent or was sent.
  uint64_t busiest_server_messages = 0;
  std::set<std::string> message_types = {};  // of all messages, without the names of components
  std::string cut_off = {};  // the reason of the first run that a limit has ended, if any
  // The runs whose verdict the scenario does not expect, and the inconclusive ones among them.
  uint64_t unexpected = 0;
  uint64_t inconclusive = 0;

  uint64_t runs() const;
};

struct MeasureOptions {
  uint64_t first_seed = 1;
  uint64_t count = 100;
  std::function<bool()> interrupted;            // may be empty
  std::function<void(uint64_t runs)> progress;  // may be empty
};

// Blocks. Runs one seed after the other in this process.
Measures measure(const Scenario& scenario, const MeasureOptions& options);

// The value that so many percent do not exceed; nothing if there is none.
std::optional<Duration> percentile(std::vector<Duration> values, uint64_t percent);

}  // namespace seedbed
