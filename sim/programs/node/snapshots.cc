#include "sim/programs/node/snapshots.h"

#include <memory>
#include <stdexcept>
#include <string>

#include "sim/core/sanitizers.h"
#include "sim/os/supervisor/snapshot/snapshot.h"
#include "sim/run/branch/program_control.h"

namespace seedbed::programs {
namespace {

class PausedPrograms final : public PausedRun {
 public:
  explicit PausedPrograms(const Plan& plan)
      : snapshot_(plan.run_prefix, plan.run_branch, plan.max_bytes) {}

  std::string branch(const std::string& request) override { return snapshot_.branch(request); }
  std::string descend(const std::string& request) override { return snapshot_.descend(request); }
  void ascend() override { snapshot_.ascend(); }
  size_t bytes() const override { return snapshot_.bytes(); }
  bool is_ours() const override { return snapshot_.is_ours(); }

 private:
  guest::Snapshot snapshot_;
};

}  // namespace

void offer_snapshots(const Setup& setup, const maelstrom::wire::Supervision& settings,
                     bool shows_logs) {
  ProgramControl& control = *setup.views->get<ProgramControl>();
  if (settings.branches_vary_entropy()) control.reseed = guest::vary_entropy;
  const bool shares_paths = !settings.shared_path().empty();
  control.pause = [shares_paths, shows_logs](const PausedRun::Plan& plan) {
    if (sanitizers::kAddress) throw std::runtime_error("Seedbed was built with a sanitizer");
    if (shares_paths) throw std::runtime_error("the scenario has a shared_path");
    if (shows_logs) throw std::runtime_error("show_stderr shows each run from its start");
    return std::make_unique<PausedPrograms>(plan);
  };
}

}  // namespace seedbed::programs
