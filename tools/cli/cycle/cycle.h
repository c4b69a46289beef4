// Cycle: the steps that `test`, `hunt`, `exec` and `regress` share.
//
//   replay what is kept ──> hunt ──> confirm a finding ──> shrink it ──> keep it
//
// `test` takes all five steps. `hunt` and `exec` begin with the second, and `regress` takes the
// first and the last. A verb decides which findings go on, names their files, and words the result.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "sim/explore/campaign/campaign.h"
#include "sim/explore/controls/hunt_controls.h"
#include "sim/explore/reproducer/regress.h"
#include "sim/explore/reproducer/shrink.h"
#include "tools/cli/common/context.h"
#include "tools/cli/common/selection.h"

namespace seedbed {

// Whether it ended in a verdict: a crash, a hang or nondeterminism has no script.
bool can_be_recorded(const CampaignFinding& finding);
// False if the finding says nothing about its run, or if each run would wait for a hung program.
bool is_worth_shrinking(const CampaignFinding& finding);

enum class SubFolders : uint8_t { kSearched, kLeftOut };
// The reproducers in `folder`, sorted. Sets `error` if it cannot be read.
std::vector<std::filesystem::path> reproducers_in(const std::filesystem::path& folder,
                                                  SubFolders sub_folders, std::error_code& error);
// Throws ConfigError.
void make_record_folder(const std::string& folder);

// Each step blocks, may fork, and ends early at an interrupt. The caller holds an InterruptGuard.
class Cycle {
 public:
  enum class Comparison : uint8_t { kOfVerdicts, kOfWholeRuns };
  struct Confirmation {
    std::optional<Reproducer> reproducer = {};  // none if the finding does not repeat
    std::string difference = {};  // then: how the runs differ; empty if the host is why
  };
  struct Hunted {
    CampaignResult result;
    std::vector<ControlRecords> controls;  // by scenario
  };
  struct ShrinkLimits {
    std::chrono::milliseconds time = ShrinkOptions().budget;
    uint32_t workers = 1;
    std::string file = {};  // gets each smaller reproducer at once, so that a kill loses nothing
  };

  explicit Cycle(const Context& context) : context_(context) {}

  // Checks a kept reproducer against the `present` version of its scenario. Throws ConfigError if
  // the two do not fit.
  RegressionResult replay(const Reproducer& kept, const Scenario& present,
                          uint32_t nearby = RegressionOptions().nearby);
  // Runs the seeds alone.
  CampaignResult hunt(CampaignOptions options, bool shows_progress = true);
  // For a user's programs, a calm run comes before the seeds, and controls come before a pass.
  // `before_seeds` is called between the calm runs and the seeds, and may be empty.
  Hunted hunt_with_controls(CampaignOptions options,
                            const std::function<void()>& before_seeds = {});
  // Runs the finding again, and records it. A finding with a reproducer needs no run.
  Confirmation confirm(const CampaignFinding& finding, const Scenario& scenario,
                       Comparison comparison);
  // If that fails, Shrunk::best is `whole`.
  Shrunk shrink(const Reproducer& whole, const ShrinkLimits& limits);
  // Writes the file, and makes its folder. If `origin` is given, later replays can load the present
  // scenario from there. Throws std::runtime_error.
  static void keep(Reproducer& reproducer, const std::filesystem::path& file,
                   const Selection* origin = nullptr);

  // For further runs of the caller, until the next hunt().
  Runner& runner() { return runner_ ? *runner_ : runner_.emplace(); }

 private:
  const Context& context_;
  std::optional<Runner> runner_;
};

}  // namespace seedbed
