// NodeOptions: how a protocol wants the nodes of a run to run their programs.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

#include "sim/os/process/child.h"
#include "sim/os/supervisor/data/file_system_type.h"
#include "sim/programs/node/breakdown.h"
#include "sim/programs/supervision.pb.h"
#include "sim/run/scenario.pb.h"

namespace seedbed::programs {

// The file system on a node's simulated disk.
struct DataOptions {
  std::optional<uint64_t> capacity_bytes;
  bool file_sync_saves_name = false;
  guest::FileSystemType file_system = guest::FileSystemType::kUnnamed;
  bool torn_sectors = false;
  uint32_t evict_percent = 0;
  bool durable_first_start = false;  // see first_start.h
};

struct NodeOptions {
  Dialect dialect;
  ChildLimits limits;
  maelstrom::wire::Supervision supervision;
  bool shows_logs = false;        // on the terminal
  bool restarts_on_exit = false;  // a server that fails is started again
  bool forbids_panics = false;    // nothing excuses a server's panic
  // Set if programs have sockets, and files on the simulated disk. Otherwise /data is private.
  std::optional<DataOptions> data = std::nullopt;
  bool checks_health = false;  // after the faults
  // If it is set, a long line of a log stays whole where this holds of it. Others are cut.
  std::function<bool(std::string_view line)> is_sought_line = {};
};

// The limits of one node. `options` are a protocol's, with step_limit_ms and memory_limit_mib.
template <class Options>
ChildLimits limits_of(const Options& options, const run::Scenario& data) {
  using std::chrono::milliseconds;
  constexpr int kMaxSlowdown = 30;
  constexpr milliseconds kMinRealStep(120'000);
  const milliseconds step(options.step_limit_ms());
  return {.step = step,
          .memory_bytes = static_cast<size_t>(options.memory_limit_mib()) << 20,
          .real_step = data.limits().has_real_step_ms()
                           ? milliseconds(data.limits().real_step_ms())
                           : std::max(kMaxSlowdown * step, kMinRealStep)};
}

}  // namespace seedbed::programs
