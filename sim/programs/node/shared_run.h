// SharedRun: what the hosts of one run have in common, and what outlives their crashes. The
// programs themselves see none of it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string_view>

#include "sim/core/event.h"
#include "sim/core/wait.h"
#include "sim/os/supervisor/epoch.h"
#include "sim/os/supervisor/guest.h"
#include "sim/os/supervisor/run_state.h"
#include "sim/programs/channels/late_looks.h"
#include "sim/programs/channels/latest_turns.h"
#include "sim/programs/disk/shared_machine.h"
#include "sim/programs/network/certificate_watch.h"
#include "sim/programs/network/orphaned_connections.h"
#include "sim/programs/network/segment_gate.h"
#include "sim/programs/node/container/mount_watch.h"
#include "sim/programs/node/node_options.h"
#include "sim/programs/plan/program_plan.h"
#include "sim/programs/records/program_counts.h"
#include "sim/run/attempts.h"
#include "sim/run/protocol.h"
#include "sim/run/roles/setup_phase.h"

namespace seedbed::programs {

class Inspector;

class SharedRun final : public EventSink {
 public:
  struct NodeState {
    bool is_set_up = false;         // its files are written, and its set-up commands have run
    bool setup_wrote_data = false;  // its data directory was not empty after that
    bool has_started = false;       // its server has; only in a run with services
    bool has_completed = false;     // see service.h
    bool is_ready = false;
    Time first_healthy = kNever;       // when its health check first succeeded
    bool may_be_unhealthy = false;     // see gives_up_optional_health()
    bool is_ready_for_finals = false;  // see final_turns.h
    bool has_asked_for_turn = false;   // only with Role.ends_setup
    bool client_exited = false;        // with status 0, so a restart does not run it again
    bool had_disk_error = false;       // in this incarnation
    bool disk_is_damaged = false;
    bool has_stored = false;  // data has become durable on its disk; a reader may clear this
    bool lost_power = false;  // since it last started
    Duration uptime_offset = guest::kUptimeAtStart;            // see GuestOptions
    std::shared_ptr<guest::RestartTemplate> restart_template;  // null unless the role asks for one
    std::function<void()> kill_server;     // sends SIGKILL to its programs; empty while it is down
    std::function<void(bool)> set_paused;  // of the whole node; likewise
    uint32_t exits_under_control = 0;      // see `after_failure`
    bool must_listen_again = false;        // it has listened before such an exit
  };
  // What follows when the program of a server fails.
  enum class AfterFailure { kPolicy, kStaysDown, kRestarts };

  // Watches the events of `scheduler` from now on.
  SharedRun(Scheduler* scheduler, const Setup& setup, NodeOptions node_options);

  // Prints a line with its virtual time on the terminal, if options.shows_logs asks for that.
  void show(std::string_view source, std::string_view text) const;

  // When the faults end, as far as is known now: faults that wait move it.
  Time end_of_faults() const;
  // Blocks until `delay` after the end of the faults, and returns that end.
  Time await_healing(Duration delay = {}) const;

  EventKinds interests() const override;
  void on_event(const TraceEvent& event) override;

  const NodeOptions options;
  const ProgramPlan plan;
  std::shared_ptr<guest::RunState> programs;
  std::shared_ptr<SetupPhase> phase;
  std::shared_ptr<Attempt> attempt;
  std::shared_ptr<ProgramCounts> counts;
  std::shared_ptr<LatestTurns> turns = std::make_shared<LatestTurns>();
  std::map<NodeId, NodeState> nodes;
  std::map<std::string, SharedMachine> machines;  // by RolePlan::shared_machine
  OrphanedConnections orphans;
  MountWatch mounts;
  CertificateWatch certificates;
  std::shared_ptr<LateLooks> looks;
  std::shared_ptr<SegmentGate> gate;                   // null without example requests
  AfterFailure after_failure = AfterFailure::kPolicy;  // changes once a request is cut short
  bool has_had_fault = false;
  std::shared_ptr<Inspector> inspector;  // null without an Inspection
  bool nodes_are_set_up = false;         // and the scenario's set-up commands have run
  Signal node_got_ready;                 // also when one starts or completes, or all are set up

 private:
  void mark_users_of_disk(NodeId node, bool NodeState::*flag);

  Scheduler& scheduler_;
  const Setup& setup_;
  std::unique_ptr<EventSink> stop_at_deadline_;  // null without a RealDeadline
  std::unique_ptr<EventSink> status_writer_;     // null without a RunStatus
};

}  // namespace seedbed::programs
