// The arguments of `seedbed hunt`, and the helpers that its modes share.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/driver/cycle.h"
#include "sim/explore/campaign/campaign.h"
#include "sim/explore/campaign/store.h"
#include "sim/explore/explorers/explorer.h"
#include "tools/cli/ci/report_files.h"
#include "tools/cli/common/arguments.h"
#include "tools/cli/common/context.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/coverage/arguments.h"

namespace seedbed {

// Where a guided hunt writes its reproducers without --record.
inline constexpr std::string_view kDefaultRecordFolder = ".seedbed/findings";

// The unparsed option values.
struct HuntArguments {
  std::vector<std::string> scenarios;
  std::optional<std::string> seeds;
  std::optional<std::string> time;
  std::optional<std::string> workers;
  std::optional<std::string> twice;
  std::optional<std::string> run_timeout;
  std::optional<std::string> run_memory;
  std::optional<std::string> store;
  std::optional<std::string> html;
  std::optional<std::string> detections;
  std::optional<std::string> record;
  std::optional<std::string> explorer;
  std::optional<std::string> shard;
  std::optional<std::string> gaps;
  std::optional<std::string> shrink_time;
  bool shrink = false;
  bool pages = false;
  bool fail_fast = false;
  bool extremes = false;
  bool sabotage = false;
  bool crash_points = false;
  bool details = false;
  bool json = false;
  ReportArguments reports;
  SelectionArguments selection;
  CoverageArguments coverage;
};

// A flag, and another that names the default. Verbs differ in which of the two is the default.
struct SwitchNames {
  const char* on;
  const char* off;
};
void add_switch(CLI::App& verb, bool& value, const SwitchNames& names, const char* what);

void add_hunt_options(CLI::App& verb, HuntArguments& arguments, const Context& context);

// The groups "Reproducers" and "Output", which hunt and merge share (outcome.h).
void add_output_options(CLI::App& verb, HuntArguments& arguments);
void add_json_option(CLI::App& verb, HuntArguments& arguments);

// Parses --explorer. Throws ConfigError if the name is unknown or conflicts with other options.
Strategy explorer_of(const HuntArguments& arguments);

// Throws ConfigError if the explorer cannot guide runs of the scenario.
void require_explorable(const Scenario& scenario, Strategy explorer);

// Workers, the explorer and the limits of a run.
CampaignOptions campaign_options(const HuntArguments& arguments);

// The `stated` value of --shrink-time, or else the `usual` one. Throws ConfigError.
ShrinkTime shrink_time_of(const std::optional<std::string>& stated,
                          std::chrono::milliseconds usual = ShrinkTime().length);

// Opens the store that --store names, or else the default store, creating it if necessary. Returns
// null if results are not to be stored.
std::unique_ptr<Store> open_store(const HuntArguments& arguments, const Context& context);

// The key under which the results of `selection` are stored.
StoreKey store_key(const Selection& selection, const std::string& code, Strategy explorer);

// hunt --detections.
int measure_detections(const HuntArguments& arguments, const Context& context);

// hunt --sabotage.
int hunt_sabotages(const HuntArguments& arguments, const Context& context);

// hunt --crash-points.
int hunt_crash_points(const HuntArguments& arguments, const Context& context);

}  // namespace seedbed
