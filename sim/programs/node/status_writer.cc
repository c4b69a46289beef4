#include "sim/programs/node/status_writer.h"

#include <fmt/format.h>

#include <string>
#include <vector>

#include "sim/core/guard.h"
#include "sim/core/join.h"
#include "sim/run/plan/nodes.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed::programs {
namespace {

// After the set-up, events are too frequent to write a status for each.
constexpr uint64_t kEventsBetweenStatuses = 64;

class StatusWriter final : public EventSink {
 public:
  StatusWriter(const SharedRun& run, const Setup& setup, RunStatus& status)
      : run_(run), setup_(setup), status_(status) {}

  void on_event(const TraceEvent& event) override {
    is_healed_ |= event.kind == EventKind::kHeal;
    const bool is_setting_up = has_setup_phase(*setup_.scenario) && !run_.phase->is_over();
    if (events_++ % kEventsBetweenStatuses != 0 && !is_setting_up) return;
    const int64_t tenths = (event.time - kStart) / 100ms;
    const ChildDoor door;  // the reader may look at the real clock, and print
    status_.set(fmt::format("{}, {}.{} s simulated{}",
                            is_setting_up ? "set-up"
                            : is_healed_  ? "after the faults"
                                          : "workload and faults",
                            tenths / 10, tenths % 10, is_setting_up ? unready_servers() : ""));
  }

 private:
  std::string unready_servers() const {
    constexpr size_t kMaxNamedServers = 2;
    std::vector<std::string> names;
    for (const NodeId server : setup_.servers) {
      const auto state = run_.nodes.find(server);
      if (state != run_.nodes.end() && state->second.is_ready) continue;
      names.push_back(name_in_run(setup_, server));
      if (const run::Role* role = role_of(*setup_.scenario, server))
        names.back() += fmt::format(" ({})", role->name());
    }
    return names.empty() ? "" : "; not ready yet: " + join_first(names, kMaxNamedServers);
  }

  const SharedRun& run_;
  const Setup& setup_;
  RunStatus& status_;
  uint64_t events_ = 0;
  bool is_healed_ = false;
};

}  // namespace

std::unique_ptr<EventSink> make_status_writer(const SharedRun& run, const Setup& setup,
                                              RunStatus& status) {
  return std::make_unique<StatusWriter>(run, setup, status);
}

}  // namespace seedbed::programs
