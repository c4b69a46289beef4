#include "protocols/servers/exec/checks.h"

#include <fmt/format.h>

#include "protocols/servers/exec/host.h"
#include "protocols/servers/exec/runner_link.h"
#include "sim/os/process/stderr_summary.h"
#include "sim/programs/checks/refusals.h"
#include "sim/programs/records/crash_reports.h"
#include "sim/programs/records/printed_text.h"
#include "sim/run/roles/exec_names.h"

namespace seedbed::servers {
namespace {

class ExecCheck final : public Checker {
 public:
  ExecCheck(std::string_view name, const Setup& setup, const programs::Dialect& dialect)
      : Checker(std::string(name)), dialect_(dialect), refusals_(setup, dialect.name) {}

  EventKinds interests() const override {
    using enum EventKind;
    return EventKinds(kStart, kProbe, kReached, kChoice);
  }

  void on_event(const TraceEvent& event) override {
    refusals_.on_event(event);
    if (event.kind == EventKind::kChoice && event.name == exec_names::kOutput)
      output_.append(event.bytes);
    if (event.kind == EventKind::kChoice && event.name == exec_names::kTestReport)
      test_report_ = event.bytes;
    has_exited_ |= event.kind == EventKind::kChoice && event.name == exec_names::kExit;
    std::optional<programs::Breakdown> breakdown = dialect_.read(event);
    if (!breakdown) return;
    has_broken_down_ = true;
    if (check_of(*breakdown) != name()) return;
    const bool is_tested = breakdown->kind != programs::Breakdown::Kind::kNotTested;
    const std::string message = fmt::format(
        "the command {}{}{}", breakdown->command.empty() ? "" : "`" + breakdown->command + "` ",
        breakdown->what, breakdown->due.empty() ? "" : ": " + breakdown->due);
    constexpr size_t kQuotedBytes = 4096;
    const bool is_of_thread = breakdown->cause == Cause::kPanic;
    if (!is_of_thread) breakdown->output = output_.last(kQuotedBytes);
    Diagnosis diagnosis{.cause = breakdown->cause,
                        .output = stderr_summary(breakdown->output),
                        .process_end = breakdown->process_end};
    if (is_of_thread) programs::read_crash_report(breakdown->output, diagnosis);
    if (!diagnosis.process_end.empty()) programs::read_crash_report(output_.last(), diagnosis);
    if (!diagnosis.process_end.empty()) read_test_report(test_report_, diagnosis);
    conclude(is_tested ? CheckStatus::kViolation : CheckStatus::kInconclusive, message,
             refusals_.suspects(event.node, *breakdown), event.index,
             {.actual = message, .diagnosis = std::move(diagnosis)});
  }

  void finish() override {
    evaluated();
    if (!has_exited_ && !has_broken_down_)
      conclude(CheckStatus::kInconclusive, "the run ended before the command");
  }

 private:
  std::string_view check_of(const programs::Breakdown& breakdown) const {
    if (has_exited_) return exec_names::kSucceeds;
    return breakdown.cause == Cause::kDeadlock ? exec_names::kNoDeadlock
                                               : exec_names::kWithinLimits;
  }

  programs::Dialect dialect_;
  programs::Refusals refusals_;
  programs::OutputTail output_;
  std::string test_report_;
  bool has_exited_ = false;
  bool has_broken_down_ = false;
};

}  // namespace

void add_exec_checks(std::vector<CheckSpec>& specs, const programs::Dialect& dialect) {
  for (CheckSpec& spec : specs) {
    if (spec.name == "Assertions") continue;
    spec.make = [make = spec.make](const Setup& setup) {
      return is_exec(setup) ? nullptr : make(setup);
    };
  }
  const auto add = [&](std::string_view name, const std::string& promise) {
    specs.push_back({std::string(name), "the command of `seedbed exec` " + promise,
                     Evidence::kWorld, [=](const Setup& setup) {
                       return is_exec(setup) ? std::make_unique<ExecCheck>(name, setup, dialect)
                                             : nullptr;
                     }});
  };
  add(exec_names::kSucceeds, "exits with 0");
  add(exec_names::kNoDeadlock, "does not deadlock");
  add(exec_names::kWithinLimits, "keeps its limits of time, memory and output");
}

}  // namespace seedbed::servers
