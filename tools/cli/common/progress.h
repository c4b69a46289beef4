// Progress of a hunt, on stderr: on a terminal one line that is rewritten, elsewhere a line every
// ten seconds.
//
//   [1370/10000] 0 failing · 61 runs/s · ETA 2m
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "sim/check/counterexample/counterexample.h"
#include "sim/driver/driver_context.h"
#include "sim/explore/campaign/campaign.h"
#include "sim/os/process/host/run_status.h"
#include "tools/cli/common/terminal.h"

namespace seedbed {

class Progress final : public ProgressDisplay {
 public:
  explicit Progress(const Terminal& terminal) : terminal_(terminal) {}
  // Takes the line away again.
  ~Progress() override;
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;

  void show(const CampaignResult& so_far,
            std::optional<std::chrono::milliseconds> time_limit) override;
  // Says once, after the first run, how long a hunt will take, if that is longer than a break.
  void estimate(const CampaignResult& so_far, size_t workers) override;
  // Shows what is being done beside the seeds.
  void show(std::string_view work) override;

 private:
  bool is_due();
  void print(const std::string& line);

  Terminal terminal_;
  std::chrono::steady_clock::time_point shown_ = std::chrono::steady_clock::now();
  bool line_stands_ = false;
  bool has_estimated_ = false;
};

// Progress of making a contradiction small: a line on stderr that is rewritten, on a terminal only.
class MinimiserLine {
 public:
  explicit MinimiserLine(const Terminal& terminal) : terminal_(terminal) {}
  ~MinimiserLine() { clear(); }
  MinimiserLine(const MinimiserLine&) = delete;
  MinimiserLine& operator=(const MinimiserLine&) = delete;

  void show(const CounterexampleProgress& now);
  // Takes the line away again.
  void clear();

 private:
  Terminal terminal_;
  std::chrono::steady_clock::time_point shown_ = std::chrono::steady_clock::now();
  bool line_stands_ = false;
};

// A line on stderr: a terminal rewrites it, and elsewhere one comes every ten seconds. It has
// a descriptor of its own, so it also works while the output of the code under test is discarded.
class StatusLine {
 public:
  explicit StatusLine(const Terminal& terminal);
  ~StatusLine();
  StatusLine(const StatusLine&) = delete;
  StatusLine& operator=(const StatusLine&) = delete;

  void show(std::string_view line);
  // Takes the line away again.
  void clear();

 private:
  Terminal terminal_;
  int descriptor_;
  bool line_stands_ = false;
  std::chrono::steady_clock::time_point shown_ = std::chrono::steady_clock::now();
};

// Shows where the runs of programs in this process are.
class RunProgress {
 public:
  explicit RunProgress(const Terminal& terminal);

  // `scenario`, whose runs now show as `name`. It must not run after this object has gone.
  Scenario watching(Scenario scenario, std::string name);
  void clear() { line_.clear(); }

 private:
  std::string name_;
  StatusLine line_;
  RunStatus status_;
};

// "making it small: 34 of 2000 operations"
std::string minimiser_line(const CounterexampleProgress& now);

// The line, without what moves the cursor.
std::string progress_line(const CampaignResult& so_far,
                          std::optional<std::chrono::milliseconds> time_limit);

// What Progress::estimate() says of `runs` that take `each`; empty for a short hunt.
std::string estimate_of_hunt(uint64_t runs, std::chrono::duration<double> each, size_t workers);

}  // namespace seedbed
