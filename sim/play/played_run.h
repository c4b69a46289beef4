// PlayedRun: one version of the run that a user plays with, from its start to its verdict.
//
//   PlayedRun run(runner, wanted, host);
//   const EventIndex kept = run.last_common_event(earlier);
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "sim/explore/reproducer/reproducer.h"
#include "sim/play/accounts.h"
#include "sim/play/host.h"
#include "sim/report/event_log.h"
#include "sim/report/report.h"

namespace seedbed::play {

inline constexpr const char* kSavedReproducer = "play.repro";

// How the choices of a script name one message.
struct MessageKey {
  std::string scope;
  uint64_t ordinal = 0;
};

// The first event of that kind about the message or the fault `id`; or null.
const StoredEvent* first_event_about(const ReportInput& run, EventKind kind, uint64_t id);

class PlayedRun {
 public:
  // Blocks. Runs `wanted`, whose script may have lines that do not fire.
  PlayedRun(Runner& runner, Reproducer wanted, const Host& host);
  PlayedRun(const PlayedRun&) = delete;
  PlayedRun& operator=(const PlayedRun&) = delete;

  const Reproducer& wanted() const { return wanted_; }
  // The same run with only the lines that have fired, and with its hash and verdict.
  const Reproducer& recorded() const { return recorded_; }
  const RunResult& result() const { return result_; }
  const ReportInput& input() const { return *input_; }
  const std::string& trace() const { return trace_; }
  const Accounts& accounts() const { return accounts_; }

  Time end_of_faults() const;
  EventIndex last_event() const { return EventIndex{steps_.size()}; }
  // Up to this event, the two runs are the same.
  EventIndex last_common_event(const PlayedRun& other) const;
  EventIndex last_event_before(Time time) const;
  // kNever if the run has no later event.
  Time time_after(EventIndex event) const;

  // The ids of the messages that were sent before `event`, and arrive from then on or never.
  std::set<uint64_t> messages_in_flight(EventIndex event) const;
  MessageKey key_of(const StoredEvent& send) const;
  // Null if the run has no such message.
  const StoredEvent* send_of(const MessageKey& key) const;
  // The numbers of the disk operations that `node` has submitted between its last start and `time`.
  std::vector<uint64_t> disk_operations(NodeId node, Time time) const;

 private:
  // What is kept of every event, also of those that the log leaves out.
  struct Step {
    uint64_t hash = 0;
    Time time{};
    uint64_t id = 0;
    NodeId node{};
    EventKind kind{};
  };

  void read_trace();
  std::string scope_of(const StoredEvent& send) const;

  Reproducer wanted_;
  Reproducer recorded_;
  RunResult result_;
  std::string trace_;
  EventLog log_;
  Accounts accounts_;
  std::unique_ptr<ReportInput> input_;
  std::vector<Step> steps_;                                       // event 1 comes first
  std::map<std::string, std::vector<const StoredEvent*>> sends_;  // by scope
};

}  // namespace seedbed::play
