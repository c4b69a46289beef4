// ProgramRuns: reports the first breakdown of a run.
#include <fmt/format.h>

#include "sim/programs/checks/checks.h"
#include "sim/programs/checks/records_view.h"
#include "sim/run/plan/program_roles.h"

namespace seedbed::programs {
namespace {

class ProgramRuns final : public RecordsCheck {
 public:
  ProgramRuns(const Setup& setup, const Dialect& dialect, BadOutputIs bad_output)
      : RecordsCheck("ProgramRuns", setup), dialect_(dialect), bad_output_(bad_output) {}

  EventKinds interests() const override { return EventKinds(EventKind::kStart, EventKind::kProbe); }

  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kStart && runs_program(event.node)) evaluated();
    if (const std::optional<Breakdown> breakdown = dialect_.read(event)) report(event, *breakdown);
  }

 private:
  bool runs_program(NodeId node) const {
    const Setup& setup = run().setup();
    return node <= setup.servers.back() || role_of(*setup.scenario, node) != nullptr;
  }

  void report(const TraceEvent& event, const Breakdown& breakdown) {
    using enum Breakdown::Kind;
    if (breakdown.kind == kBadOutput && bad_output_ == BadOutputIs::kLeftOut) return;
    const bool is_finding = breakdown.kind == kFailed || breakdown.kind == kBadOutput;
    // A breakdown that begins with a parenthesis names the role itself.
    const std::string node =
        breakdown.what.starts_with('(') ? run().name(event.node) : run().name_with_role(event.node);
    const char* const advice =
        breakdown.kind == kHasTimers
            ? ": it polls or has timers of its own, so run it with --real-time"
            : "";
    const Fact end = fact(event, "cannot continue");
    conclude(is_finding ? CheckStatus::kViolation : CheckStatus::kInconclusive,
             fmt::format("{}{} {}{}", node, breakdown.what.starts_with('`') ? ":" : "",
                         breakdown.what, advice),
             {end}, event.index, {.expected = breakdown.due, .decided = end});
  }

  Dialect dialect_;
  BadOutputIs bad_output_;
};

}  // namespace

CheckSpec check_of_programs(const Dialect& dialect, BadOutputIs bad_output) {
  return {"ProgramRuns",
          bad_output == BadOutputIs::kLeftOut
              ? "a program does not die, hang or flood"
              : "a program gets ready, and does not die, hang, flood or misreport",
          Evidence::kWorld, [=](const Setup& setup) {
            return std::make_unique<ProgramRuns>(setup, dialect, bad_output);
          }};
}

}  // namespace seedbed::programs
