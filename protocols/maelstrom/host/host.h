// Host: the simulated process of a node whose code is an external program. It delivers incoming
// messages to the program, and routes the program's output to the network, to its "disk", or to its
// timers and records ("sim"). The host of a client also asks it to take its turns.
//
// The program lives as long as its host: a crash kills it, and a restart starts a new one. A
// program that dies, hangs, floods or prints invalid output ends the run with a Breakdown probe,
// which the checks report.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/maelstrom/directory.h"
#include "protocols/maelstrom/host/alarms.h"
#include "protocols/maelstrom/host/disk_service.h"
#include "protocols/maelstrom/maelstrom.pb.h"
#include "sim/os/process/node_programs.h"
#include "sim/programs/runner/runner.h"
#include "sim/run/protocol.h"
#include "sim/world/process.h"

namespace seedbed::programs {
class Recorder;
enum class AfterTurn;
struct Breakdown;
struct Turn;
}  // namespace seedbed::programs

namespace seedbed::maelstrom {

using programs::BadOutput;
using programs::Level;
using programs::Output;

struct HostOptions {
  ChildCommand command;
  ChildLimits limits;
  bool real_time = false;
  bool show_stderr = false;
  uint64_t messages_per_second = 0;  // the limit per second of virtual time
  Json briefing;                     // a request that follows `init`; null: none
  // The field of replies to clients that holds a set. The host sorts it, because the order of a
  // program's hash table can differ between runs.
  std::string unordered;
  // Messages have only Maelstrom's fields: no clocks, and `init` has no offer to cooperate.
  bool bare_envelope = false;
  // If set, gets all that the program writes to stderr, in order. It is called inside a ChildDoor.
  std::function<void(std::string_view text)> on_stderr = nullptr;
  // If set, this node stands for the whole network. It gets every message that the program prints,
  // also the reply to `init`, with the names in the envelope, and it alone judges them. Its own
  // messages reach the program at once, with their `src`, and with their serial as `id`.
  std::optional<NodeId> router = std::nullopt;
  // The sender of `init` and of the briefing. Programs take a name that starts with "c" for a
  // client.
  std::string operator_name = "c0";
  wire::Supervision supervision = {};
  // Shared by the hosts of one run. Without it, no program is supervised.
  std::shared_ptr<guest::RunState> run_state = nullptr;
  // In a scenario with roles: this node's role, and the names of the nodes of each role.
  std::string role = {};
  Json roles = nullptr;
  Json workload = nullptr;                          // see programs::shape_of()
  bool records_operations = false;                  // the scenario has no built-in workload
  std::optional<ClientTask> client = std::nullopt;  // set if the node is a client
  wire::Records records = wire::ALL;                // those of the node's records that count
  bool is_set_up = false;        // the node has private files that the program needs
  Duration origin{};             // the times of turns are relative to this
  const Setup* setup = nullptr;  // without it, no thread stalls
};

class Host final : public Process {
 public:
  Host(Env& env, Directory directory, HostOptions options);
  ~Host() override;
  void start() override;

 private:
  std::vector<pid_t> freeze();
  void report_level();
  void look_for_timers();
  bool is_running() const { return runner_ != nullptr; }
  std::optional<Level> level() const;
  std::string take_stderr();
  void receive(const std::string& src, Json body);
  void deliver(const std::string& src, Json body, std::optional<uint64_t> id = std::nullopt);
  void take_step(const std::string& occasion, const std::function<std::vector<Output>()>& step);
  void route(Output output);
  void send(Output output);
  void send_to_router(Output output);
  void answer_to_operator(const Json& body);
  void await_setup();
  void account_for(const std::string& body);
  void forward_stderr();
  void show(const std::string& errors, bool is_traced = false) const;
  void begin_to_serve();
  void take_recorded_lines();
  programs::AfterTurn take_turn(const programs::Turn& turn);
  void fail(programs::Breakdown breakdown);

  Env& env_;
  Directory directory_;
  HostOptions options_;
  std::string name_;
  programs::RunnerOptions runner_options_;
  std::unique_ptr<programs::ProgramRunner> runner_;  // null after a breakdown
  std::string occasion_;                             // the last input, for the report of a failure
  std::string recent_stderr_;                        // of a supervised program, since that input
  bool may_have_timer_ = false;  // a watched program was seen to wait for a time
  Alarms alarms_;
  DiskService disk_;
  std::unique_ptr<programs::Recorder> recorder_;
  std::optional<uint64_t> open_turn_;  // the msg_id of the turn that has yet to be answered
  bool takes_turns_ = true;
  uint64_t latest_turn_ = 0;                     // the number of this client's last turn
  std::map<NodeId, uint64_t> turns_of_clients_;  // the turn of each client's latest message
  Signal turn_ended_;
  bool initialised_ = false;  // the program has sent init_ok
  bool serves_ = false;
  bool briefing_is_open_ = false;  // the program has yet to acknowledge the briefing
  std::vector<std::pair<std::string, Json>> held_back_;  // requests that arrived before init_ok
  uint64_t steps_ = 0;
  uint64_t next_serial_;
  NodeTime second_began_{};
  uint64_t messages_this_second_ = 0;
  size_t bytes_this_second_ = 0;
  NodePrograms for_debugger_;
};

// Ends the run because this node cannot continue. `what` and `due` go into the Breakdown probe.
void break_down(Env& env, wire::Breakdown::Kind kind, const std::string& what, const char* due);

}  // namespace seedbed::maelstrom
