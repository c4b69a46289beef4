#include "sim/programs/node/breakdown.h"

#include <fmt/format.h>

#include <utility>

#include "sim/os/process/host_limits.h"
#include "sim/os/process/inspection.h"
#include "sim/os/process/stderr_summary.h"
#include "sim/os/supervisor/deadlock.h"
#include "sim/os/supervisor/work/untimed_work.h"
#include "sim/run/roles/exec_names.h"
#include "sim/run/roles/observations.h"
#include "sim/run/stored/stored_sentence.h"

namespace seedbed::programs {

Breakdown breakdown_of(const ChildFailure& failure) {
  using enum Breakdown::Kind;
  const auto* deadlock = dynamic_cast<const guest::Deadlock*>(&failure);
  const bool is_untimed = dynamic_cast<const guest::UntimedWork*>(&failure) != nullptr;
  return {.kind = lies_with_host(failure.cause) || is_untimed ? kNotTested
                  : failure.cause == Cause::kOwnTimers        ? kHasTimers
                                                              : kFailed,
          .cause = failure.cause,
          .what = failure.what(),
          .output = failure.output,
          .threads = deadlock == nullptr ? "" : deadlock->threads,
          .process_end = failure.process_end};
}

Breakdown bad_output(std::string what, std::string due) {
  return {.kind = Breakdown::Kind::kBadOutput,
          .cause = Cause::kBadOutput,
          .what = std::move(what),
          .due = std::move(due)};
}

Breakdown ended_thread(const std::string& report) {
  return {
      .cause = Cause::kPanic,
      .what = "lost a thread to an exception",
      .output = stderr_summary(report),
      .due = "threads that catch their exceptions. If one may end so, set options.restart_on_exit"};
}

Breakdown not_tested(std::string what, std::string due) {
  return {.kind = Breakdown::Kind::kNotTested, .what = std::move(what), .due = std::move(due)};
}

void break_down(Env& env, const Dialect& dialect, const Breakdown& breakdown) {
  // Whatever has gone wrong after a shortage of the host may be its effect.
  if (host_shortage() != Shortage::kNone) {
    dialect.emit(env, breakdown_of(failure_after(host_shortage())));
    return env.scheduler().stop(RunEnd::kStopped);
  }
  if (!breakdown.threads.empty())
    emit_observation(env, exec_names::kThreads, {.bytes = breakdown.threads});
  dialect.emit(env, breakdown);
  if (!Inspection::holds_run()) env.scheduler().stop(RunEnd::kStopped);
}

std::string predicate_of(const Breakdown& breakdown, const Dialect& dialect) {
  const std::string command =
      breakdown.command.empty() ? "" : fmt::format(": `{}`", breakdown.command);
  return fmt::format("{} {}{}", command, breakdown.what,
                     quoted_output(dialect.output_name, breakdown.output));
}

void complete_stored_breakdown(Breakdown& breakdown) {
  const bool is_malformed = breakdown.kind == Breakdown::Kind::kBadOutput;
  StoredSentence stored =
      read_stored_sentence(is_malformed ? "SpeaksProtocol" : "ProgramRuns", breakdown.what);
  breakdown.cause = stored.diagnosis.cause;
  breakdown.what = std::move(stored.without_output);
  breakdown.output = std::move(stored.diagnosis.output);
}

}  // namespace seedbed::programs
