// Machine: one incarnation of a node, on which commands run under the supervisor. It moves them
// through virtual time, and turns their output into log lines and their records into events.
//
//   Machine machine(env, setup, run);
//   auto job = machine.start({.line = "redis-cli ping", .directory = "."});
//   machine.wait_until([&] { return job->status.has_value(); }, 5s);          // Blocks.
//
// Any fiber of the node may call it. A program that hangs, floods or writes a malformed record ends
// the run with a Breakdown probe.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/process/node_programs.h"
#include "sim/os/supervisor/command.h"
#include "sim/os/supervisor/guest.h"
#include "sim/programs/disk/node_disk.h"
#include "sim/programs/network/node_network.h"
#include "sim/programs/node/function_strikes.h"
#include "sim/programs/node/pacer.h"
#include "sim/programs/node/role_image.h"
#include "sim/programs/node/shared_run.h"
#include "sim/programs/node/world_port.h"
#include "sim/programs/records/printed_text.h"
#include "sim/programs/records/recorder.h"
#include "sim/programs/records/thread_exceptions.h"
#include "sim/run/protocol.h"

namespace seedbed::programs {

// A run reports each role that has restarted from a template as a detail of this probe.
inline constexpr char kRestartTemplateProbe[] = "servers.restart_from_template";

struct JobOptions {
  std::string line;                           // without placeholders
  std::string directory;                      // of the host, in which it starts
  std::vector<std::string> environment = {};  // after that of the role
  bool keeps_input_open = false;              // for Machine::write_input()
  std::string input = {};
  bool is_logged = true;  // its output goes to the node's log
  std::string log_prefix = {};
  bool uses_template = false;  // only for the command of a role with restart_from_template
  guest::CommandPurpose purpose = guest::CommandPurpose::kOfNode;
  bool keeps_output = false;  // its stdout goes to Job::output, and nowhere else
};

// A command on a machine. Its fields change only when the node's clock has caught up with it.
struct Job {
  bool succeeded() const { return status == 0; }
  // "exited with status 1; its last lines: ...", once it has a status.
  std::string describe_end() const;
  // "; its last lines: ...", or empty.
  std::string describe_output() const;
  // The lines of its output that say most about a failure, separated by newlines.
  std::string output_summary() const;

  JobOptions options;
  // As wait(2) reports it, of the first process. Once the job has ended, a 0 is replaced by the
  // status of the process that ended last if `follows_daemon` is set.
  std::optional<int> status;
  bool follows_daemon = false;
  bool ends_with_first_process = false;  // as a container does: the others are then killed
  bool has_ended = false;                // all its processes have
  std::deque<std::string> last_lines;
  std::deque<std::string> last_errors;  // of stderr alone
  OutputTail output_tail;              // with its indentation; only on a node with a restart policy
  ThreadExceptions thread_exceptions;  // the owner may take their reports
  std::string output;  // only with keeps_output; the owner may remove what it has read

  // Private to Machine.
  std::shared_ptr<guest::Command> command;
  std::string unfinished_output;
  std::string unfinished_errors;
};

class Machine {
 public:
  // `setup` must outlive it.
  Machine(Env& env, const Setup& setup, std::shared_ptr<SharedRun> run);
  ~Machine();
  Machine(const Machine&) = delete;
  Machine& operator=(const Machine&) = delete;

  const Recorder& recorder() const { return recorder_; }

  // Blocks while the data directory is recovered. Call it once, before start().
  void boot();

  std::shared_ptr<Job> start(JobOptions options);
  // Starts a job, and blocks until its first process has ended or `timeout` has passed.
  std::shared_ptr<Job> run(JobOptions options, Duration timeout = kForever);
  void write_input(const Job& job, std::string_view bytes);
  void close_input(const Job& job);
  void send_signal(const Job& job, int number,
                   guest::Guest::Receivers receivers = guest::Guest::Receivers::kAll);
  // For SocketOwner::close_sockets().
  void close_sockets() { network_->close_sockets(); }

  // Blocks until `condition` holds, and returns false if `timeout` passes first. The condition is
  // evaluated again after a job has changed its status or Job::output, has written a record, or
  // has lost a thread to an exception.
  bool wait_until(const std::function<bool()>& condition, Duration timeout = kForever);
  // Gets each line of the record file first. If it returns true, the line is not a record.
  void intercept_records(std::function<bool(std::string_view line)> intercept);

  bool data_directory_is_empty() const;
  // Adds a line to the node's log.
  // With `leads`, the line says what the role's `leader` command has found.
  void log(std::string_view line, std::optional<bool> leads = {});
  // Ends the run, and blocks until then.
  [[noreturn]] void break_down(const Breakdown& breakdown);

  // Ends the run without a failure, unless an inspection holds it.
  void end_run();
  // For an inspection: if the programs have ended the run, kills them, so that others can start.
  void recover_from_breakdown();
  bool has_pump_ended() const { return has_pump_ended_; }

  Env& env() const { return env_; }
  const Setup& setup() const { return setup_; }
  const RolePlan& plan() const { return plan_; }
  const run::Role& role() const { return *plan_.own; }
  // The line that starts the role's server or client. With an image, `command` may be empty.
  std::string line_of_program(const std::string& command) const;
  // Null unless the role is a container that runs in its image.
  const container::Image* image_of_container() const;
  SharedRun& shared() const { return *run_; }
  guest::Guest& guest() const { return *guest_; }
  guest::FileTree& files() const { return *guest_->options().files; }
  // `text` with this node's placeholders filled in.
  std::string filled(std::string_view text) const;

  // Called whenever the programs have run, before the jobs change. May be empty.
  std::function<void()> after_slice;

 private:
  [[noreturn]] void pump();
  void run_slice();
  bool take_records();
  void take_output(Job& job, guest::Channel& channel, std::string& unfinished);
  bool logs_output_of(const Job& job) const;
  void limit_output();
  bool update_jobs();
  guest::GuestOptions options_of_guest();
  void add_container(guest::GuestOptions& options);
  std::vector<std::string> environment() const;

  Env& env_;
  const Setup& setup_;
  std::shared_ptr<SharedRun> run_;
  const RolePlan& plan_;
  std::optional<RoleImage> image_;  // set at boot if the role has one
  std::string name_;
  std::string host_name_;  // of a container; otherwise empty
  WorldPort port_;
  Recorder recorder_;
  Pacer pacer_;
  std::optional<FunctionStrikes> strikes_;  // only for a server, with faults.in_functions
  Signal changed_;
  std::optional<NodeNetwork> network_;      // see NodeOptions::data
  std::vector<std::shared_ptr<Job>> jobs_;  // that have not ended
  std::function<bool(std::string_view line)> intercept_;
  std::string unfinished_record_;
  size_t logged_bytes_ = 0;
  bool has_pump_ended_ = false;
  bool has_started_main_ = false;
  uint64_t announced_activity_ = 0;    // to the nodes that share the disk
  uint64_t printed_without_wait_ = 0;  // bytes since the programs were last idle
  std::optional<NodeDisk> disk_;       // set if network_ is
  std::optional<NodePrograms> for_debugger_;
  std::unique_ptr<guest::Guest> guest_;  // last, so that its programs end first
};

}  // namespace seedbed::programs
