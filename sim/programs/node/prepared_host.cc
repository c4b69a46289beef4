#include "sim/programs/node/prepared_host.h"

#include <utility>

#include "sim/programs/node/machine.h"
#include "sim/programs/node/node_setup.h"
#include "sim/programs/node/shared_run.h"

namespace seedbed::programs {
namespace {

class PreparedHost final : public Process {
 public:
  PreparedHost(Env& env, const Setup& setup, std::shared_ptr<SharedRun> run, ProcessFactory make)
      : machine_(env, setup, std::move(run)), make_(std::move(make)) {}

  void start() override {
    if (has_own_setup(machine_.role())) {
      machine_.boot();
      prepare_node(machine_);
    }
    announce_when_ready(machine_, nullptr);
    machine_.shared().phase->await_end();
    process_ = make_(machine_.env());
    process_->start();
  }

 private:
  Machine machine_;
  ProcessFactory make_;
  std::unique_ptr<Process> process_;
};

}  // namespace

std::unique_ptr<Process> make_prepared_host(Env& env, const Setup& setup,
                                            const NodeOptions& options, ProcessFactory make) {
  auto run = setup.views->get<SharedRun>(&env.scheduler(), setup, options);
  return std::make_unique<PreparedHost>(env, setup, std::move(run), std::move(make));
}

}  // namespace seedbed::programs
