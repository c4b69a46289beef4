// ObserverOptions: implements --strace, --keep-files and the stderr of --html for one run.
//
//   ObserverOptions observers({.strace = "n1"}, resolved);
//   runner.run(observers.watching(scenario), seed);
//   observers.finish();
#pragma once

#include <optional>
#include <string>

#include "sim/os/process/stderr_tap.h"
#include "sim/os/supervisor/run_state.h"
#include "sim/os/supervisor/strace/strace.h"
#include "sim/run/scenario.h"

namespace seedbed {

class ObserverOptions {
 public:
  struct Wanted {
    std::optional<std::string> strace = {};      // a node
    std::optional<std::string> keep_files = {};  // a folder
    StderrTap* stderr_tap = nullptr;
  };

  // Throws ConfigError if an option does not fit the scenario.
  ObserverOptions(const Wanted& wanted, const Scenario& resolved);

  // `scenario` with the observers among its inputs. It must not outlive this object.
  Scenario watching(Scenario scenario);
  // Call it after the run. Warns if no call was printed, and throws ConfigError if a file was lost.
  void finish() const;

 private:
  std::optional<guest::Strace> strace_;
  std::optional<guest::KeepFiles> keep_files_;
  StderrTap* stderr_tap_;
};

}  // namespace seedbed
