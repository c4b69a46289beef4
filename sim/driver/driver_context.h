// DriverContext: what the driver needs from the program that calls it. The driver prints nothing,
// so all that a user is to see on the way leaves through these functions.
//
//   Cycle cycle({.protocols = protocols, .revision = "3f9c2a71b0de"});
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/driver/load/scenario_files.h"
#include "sim/explore/campaign/campaign.h"

namespace seedbed {

// Shows how far one long step has come, until it is destroyed. This base class shows nothing.
class ProgressDisplay {
 public:
  virtual ~ProgressDisplay() = default;
  virtual void show(const CampaignResult& /*so_far*/,
                    std::optional<std::chrono::milliseconds> /*time_limit*/) {}
  // May say how long the whole hunt will take.
  virtual void estimate(const CampaignResult& /*so_far*/, size_t /*workers*/) {}
  // What is being done beside the seeds.
  virtual void show(std::string_view /*work*/) {}
};

struct DriverContext {
  std::span<const ProtocolSpec> protocols;
  std::string revision = {};
  // Where the scenarios of reproducers are found by name.
  std::vector<ScenarioDirectory> scenario_directories = {};
  // Asked several times a second. Every step ends early once it returns true.
  std::function<bool()> interrupted = [] { return false; };
  std::function<void(std::string_view sentence)> warn = [](std::string_view) {};
  std::function<void(std::string_view sentence)> note = [](std::string_view) {};
  // Names a step that may take a while, and has no display.
  std::function<void(std::string_view step)> announce = [](std::string_view) {};
  std::function<std::unique_ptr<ProgressDisplay>()> make_display = [] {
    return std::make_unique<ProgressDisplay>();
  };
};

}  // namespace seedbed
