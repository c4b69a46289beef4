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

#include "sim/driver/driver_context.h"
#include "sim/driver/example_results.h"
#include "sim/driver/files/reproducer_files.h"
#include "sim/driver/outcome.h"
#include "sim/driver/replay/kept_result.h"
#include "sim/explore/campaign/campaign.h"
#include "sim/explore/controls/hunt_controls.h"
#include "sim/explore/reproducer/regress.h"
#include "sim/explore/reproducer/shrink.h"
#include "sim/os/process/host/program_inputs.h"

namespace seedbed {

// A time that the user states is elapsed time. A default is processor time, so that a busy machine
// gives the same result as an idle one.
struct ShrinkTime {
  std::chrono::milliseconds length = ShrinkOptions().budget;
  bool is_stated = false;
};

// Each step blocks, may fork, and ends early at an interrupt.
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
    ExampleSearches searches = {};
  };
  struct ExampleStep {
    bool is_wanted = true;
    // Writes the reproducer of a finding that has just been confirmed, and returns its path. May be
    // empty, and may return an empty path.
    std::function<std::string(const CampaignFinding&)> keep = {};
  };
  struct ShrinkLimits {
    ShrinkTime time;
    uint32_t workers = 1;
    std::string file = {};  // gets each smaller reproducer at once, so that a kill loses nothing
    uint64_t runs = 0;      // as in ShrinkOptions
  };

  explicit Cycle(DriverContext context) : context_(std::move(context)) {}

  KeptResult replay(const StoredReproducer& kept, const KeptOptions& options);

  // Runs the seeds alone.
  CampaignResult hunt(CampaignOptions options, bool shows_progress = true);
  // For a user's programs, a calm run comes before the runs of `source`, and controls come before a
  // pass. Only the runs of `source` count for `coverage`, which may be null.
  // The search among example requests follows the calm run. It replaces all other runs of a
  // scenario that has only such requests.
  Hunted hunt_with_controls(CampaignOptions options, const ExampleStep& examples,
                            guest::BlockWatcher* coverage = nullptr,
                            const RunSource& source = run_campaign);

  // Runs the finding again, and records it. That needs no run if its hunt has recorded it.
  Confirmation confirm(const CampaignFinding& finding, const Scenario& scenario,
                       Comparison comparison);
  // If that fails, Shrunk::best is `whole`.
  Shrunk shrink(const Reproducer& whole, const ShrinkLimits& limits);
  // Writes a file, and makes its folder. Returns its path, which is that of place_for_reproducer().
  // Throws std::runtime_error.
  [[nodiscard]] static std::string keep(const Reproducer& reproducer,
                                        const std::filesystem::path& wanted);

  const DriverContext& context() const { return context_; }
  // For further runs of the caller, until the next hunt().
  Runner& runner() { return runner_ ? *runner_ : runner_.emplace(); }

 private:
  ExampleSearches search_all_examples(const CampaignOptions& options, const ExampleStep& step,
                                      HuntControls& controls,
                                      const std::function<void(std::string_view)>& show);

  DriverContext context_;
  std::optional<Runner> runner_;
};

}  // namespace seedbed
