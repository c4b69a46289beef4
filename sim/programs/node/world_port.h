// WorldPort: gives a supervised program its time, entropy and thread switches from its node's Env.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/os/supervisor/port.h"
#include "sim/programs/channels/latest_turns.h"
#include "sim/world/env.h"

namespace seedbed::guest {
class FileTree;
}

namespace seedbed::programs {

class ThreadHold;

// The probes that count a limitation, after the name of the protocol. The name of each occurrence
// is "PROTOCOL.PROBE: DETAIL".
inline constexpr const char* kUnsupportedCallProbe = ".unsupported_call";
inline constexpr const char* kRoutineCallProbe = ".routine_call";
inline constexpr const char* kParkedLoopProbe = ".parked_loop";
inline constexpr const char* kBreakpointsProbe = ".breakpoints";
// The `bytes` of an unsupported call that is routine only for other programs. Traces up to release
// 0.4.0 have neither this nor kRoutineCallProbe.
inline constexpr std::string_view kNotRoutine = "not routine";
// Counts the stalls.
inline constexpr const char* kStallProbe = ".thread_stall";

// A `choice` event: the node reads the file `bytes`, which is not on its simulated disk, and which
// its incarnation `value` wrote.
inline constexpr std::string_view kOldDataEvent = "program.old_data";

// Like Env::reached(), for a name that is no literal.
void reach(Env& env, std::string_view probe);
// Counts `detail` under `probe`, for the report.
void reach_with_detail(Env& env, std::string_view probe, std::string_view detail);

class WorldPort final : public guest::Port {
 public:
  // `node` is the name of the Env's node, and `protocol` is a literal.
  WorldPort(Env& env, const std::string& node, const char* protocol);

  Duration monotonic_time() override { return env_.now().time_since_epoch(); }
  Duration wall_time() override { return env_.wall_now().time_since_epoch(); }
  uint64_t random_bits() override;
  uint64_t priority(int thread, uint64_t yields, uint64_t steps) override;
  size_t choose_thread(size_t runnable) override;
  void report(guest::Limitation limitation, std::string_view detail) override;
  Duration choose_io_delay() override;
  guest::StallPlan stall_plan() override { return stall_plan_; }
  bool may_stall() override { return odds_ && is_time_for_stalls_(); }
  std::vector<uint64_t> listed_stall_sites(std::string_view module) override;
  std::vector<std::string> listed_stall_points() override;
  Duration choose_stall(std::string_view point, uint64_t visit, Ratio odds,
                        Duration longest) override;
  void report_stall(Duration length, std::string_view sentence, bool is_users) override;
  guest::AimedStall* aimed_stall() override;
  guest::FunctionPort* function_port() override { return function_port_; }
  guest::SpinSites* spin_sites() override { return spin_sites_; }

  // Call these before a program starts.
  void enable_stalls(const guest::StallPlan& plan, std::function<bool()> is_time_for_stalls);
  // Instead of enable_stalls(): threads stall only where `hold` says.
  void enable_hold(std::shared_ptr<ThreadHold> hold);
  void use_spin_sites(guest::SpinSites* sites) { spin_sites_ = sites; }
  void use_function_port(guest::FunctionPort* port) { function_port_ = port; }

  // Reports the reads of old data in the node's `files` from now on. Call it before
  // emit_events().
  void watch(std::shared_ptr<guest::FileTree> files);
  // From now on a choice switches threads with these odds. Until then, none is drawn, and
  // no thread stalls.
  void enable_switches(Ratio odds);
  // Labels the following switches by the message that the program gets from `sender`. A reproducer
  // then finds them again after messages from other senders have been removed.
  void label_switches(NodeId sender);
  // Labels all switches by `turns` instead.
  void label_switches(std::shared_ptr<const LatestTurns> turns) { turns_ = std::move(turns); }
  // Emits the events of the switches and limitations since the last call. The supervisor's ticks
  // could interrupt a watcher that writes a file, so no event is emitted while a program runs.
  void emit_events();
  void drop_events();

 private:
  struct EndedStall {
    Duration length{};
    std::string sentence;
    bool is_users = false;
  };

  struct Switch {
    uint64_t ordinal = 0;
    uint64_t thread = 0;
  };

  void emit_limitation(guest::Limitation limitation, const std::string& detail);

  Env& env_;
  std::string protocol_;
  std::string scope_text_;
  Scope scope_;
  std::shared_ptr<guest::FileTree> files_;
  std::optional<Ratio> odds_;
  uint64_t choices_ = 0;
  Label label_;
  std::shared_ptr<const LatestTurns> turns_;
  std::map<NodeId, uint64_t> messages_;  // counted by sender
  std::vector<Switch> switches_;
  guest::StallPlan stall_plan_;
  std::function<bool()> is_time_for_stalls_ = [] { return false; };
  std::shared_ptr<ThreadHold> hold_;
  std::vector<EndedStall> stalls_;
  guest::SpinSites* spin_sites_ = nullptr;
  guest::FunctionPort* function_port_ = nullptr;
  std::vector<std::pair<guest::Limitation, std::string>> limitations_;  // with their details
};

}  // namespace seedbed::programs
