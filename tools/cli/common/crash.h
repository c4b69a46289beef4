// What happens when this process is killed by its own code. The code under test runs in it, so a
// segmentation fault there is a finding about that code, to be reported like one, and not a stack
// trace.
//
//   install_crash_handler();
//   {
//     const CrashReport report = report_crash(scenario, seed, reproduce, context, json);
//     runner.run(scenario, seed);           // dies: prints both, exit code 1
//   }
//
// Outside of a CrashReport it is one line: the code under test crashed, if a run was going on, or
// else an internal error, exit code 3. What the code under test prints goes to stderr meanwhile,
// for stdout is for results.
#pragma once

#include <csignal>
#include <string>
#include <string_view>

#include "sim/run/scenario.h"
#include "tools/cli/common/context.h"

namespace seedbed {

// For SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT and SIGXCPU. Sanitizers keep their own handlers.
void install_crash_handler();

// What is printed to stdout and to stderr. Made before the run, because nothing can be made after
// it; only the reason is put in then, in the place of kWhy.
struct DeathNotice {
  std::string out;
  std::string error;
};
inline constexpr std::string_view kWhy = "@why@";

// While it lives, the process says that when it dies: by a crash, or because a task never lets go.
// One at a time.
class CrashReport {
 public:
  CrashReport(std::string out, std::string error);
  CrashReport(DeathNotice crash, DeathNotice hang);
  ~CrashReport();
  // From now on what the code under test prints goes nowhere.
  void mute();
  CrashReport(const CrashReport&) = delete;
  CrashReport& operator=(const CrashReport&) = delete;

 private:
  DeathNotice crash_;
  DeathNotice hang_;
};

// While it lives, Ctrl-C (or SIGTERM) prints `text` to stderr, removes the file that was being
// written, and ends the process: exit code 130. Nothing is lost if the text says how to run the
// same again. One at a time.
class InterruptReport {
 public:
  explicit InterruptReport(std::string text);
  ~InterruptReport();
  InterruptReport(const InterruptReport&) = delete;
  InterruptReport& operator=(const InterruptReport&) = delete;

 private:
  std::string text_;
  struct sigaction before_int_ {};
  struct sigaction before_term_ {};
};

// The result of a run that crashes: its verdict is "crash" or "hang". `reproduce` is the line that
// runs it again.
CrashReport report_crash(const Scenario& scenario, uint64_t seed, const std::string& reproduce,
                         const Context& context, bool json);

}  // namespace seedbed
