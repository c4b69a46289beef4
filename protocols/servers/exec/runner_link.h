// RunnerLink: the node's side of a suite's test runner. It tells the runner's plugin which test to
// run, and learns from the runner's report whether that test has run.
// docs/decisions/0029-snapshots.md describes the exchange.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "protocols/servers/servers.pb.h"
#include "sim/os/supervisor/stalls/test_gate.h"
#include "sim/programs/node/machine.h"
#include "sim/programs/runners/test_runner.h"
#include "sim/run/branch/command_start.h"

namespace seedbed::servers {

class RunnerLink {
 public:
  // Make it between the boot of the machine and its first command. It must outlive the machine.
  RunnerLink(const wire::Exec& options, std::shared_ptr<CommandStart> start);

  // Call it after each slice. Returns true once, when the caller is to call choose_test().
  bool asks_for_test();
  // Blocks for the pause in which a snapshot can be taken.
  void choose_test(Env& env);
  // A runner may report among its output. This takes the marks of those lines out of `bytes`.
  void read_output(int descriptor, std::string& bytes);
  // Call it when the command has exited. Blocks, and ends the run as inconclusive, if the command
  // has succeeded without running the test.
  void conclude(programs::Machine& machine, bool has_succeeded);

 private:
  // The worst end of the chosen tests. Nothing if a plugin has not reported.
  std::optional<runners::TestEnd> end_of_tests(const runners::TestResults& results) const;
  bool is_test_sequential() const;
  const std::string& test() const { return start_->test ? *start_->test : options_.test(); }

  const wire::Exec& options_;
  const runners::TestRunner& runner_;
  std::shared_ptr<CommandStart> start_;
  guest::TestGate gate_;
  bool has_asked_ = false;
  std::string printed_;  // to stdout
};

// Takes over the fields with which a plugin's `report` describes a failure.
void read_test_report(std::string_view report, Diagnosis& diagnosis);

}  // namespace seedbed::servers
