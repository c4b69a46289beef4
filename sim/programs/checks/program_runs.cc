// ProgramRuns: reports the first breakdown of a run. A program may fail only because the
// supervisor has refused it a call, so such a failure is no finding until a fault has fired.
#include <fmt/format.h>

#include <map>
#include <sstream>

#include "sim/check/payload.h"
#include "sim/programs/checks/checks.h"
#include "sim/programs/checks/records_view.h"
#include "sim/programs/checks/refusals.h"
#include "sim/programs/node/fired_fault.h"
#include "sim/programs/records/crash_reports.h"
#include "sim/programs/records/printed_text.h"
#include "sim/run/roles/exec_names.h"
#include "sim/run/roles/program_roles.h"
#include "sim/world/log_line.pb.h"

namespace seedbed::programs {
namespace {

// "bpf, mount and 2 more"
std::string list_refusals(const std::vector<Fact>& refusals) {
  constexpr size_t kMaxNamed = 5;
  std::string text;
  for (size_t i = 0; i < refusals.size(); ++i) {
    if (i == kMaxNamed) return fmt::format("{} and {} more", text, refusals.size() - i);
    text += (i == 0 ? "" : ", ") + refusals[i].text;
  }
  return text;
}

// A fact for each thread of `dump`, with its stack.
std::vector<Fact> facts_of_threads(const TraceEvent& event, const std::string& dump) {
  std::vector<Fact> facts;
  std::istringstream lines(dump);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("  ") && !facts.empty()) {
      facts.back().text += "; in " + line.substr(2);
    } else {
      facts.push_back(fact(event, line));
    }
  }
  return facts;
}

class ProgramRuns final : public RecordsCheck {
 public:
  ProgramRuns(const Setup& setup, const Dialect& dialect, BadOutputIs bad_output)
      : RecordsCheck("ProgramRuns", setup),
        dialect_(dialect),
        bad_output_(bad_output),
        refusals_(setup, dialect.name) {}

  EventKinds interests() const override {
    return EventKinds(EventKind::kStart, EventKind::kProbe, EventKind::kReached,
                      EventKind::kFaultBegin, EventKind::kFault, EventKind::kDrop,
                      EventKind::kChoice);
  }

  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kStart && runs_program(event.node)) evaluated();
    fault_has_fired_ |= shows_fired_fault(event);
    refusals_.on_event(event);
    if (event.kind == EventKind::kChoice && event.name == exec_names::kThreads)
      threads_ = event.bytes;
    if (event.kind == EventKind::kStart) logs_.erase(event.node);
    if (const auto* const line = payload_as<world::LogLine>(event))
      logs_[event.node].append(line->text() + '\n');
    if (const std::optional<Breakdown> breakdown = dialect_.read(event)) report(event, *breakdown);
  }

 private:
  bool runs_program(NodeId node) const {
    const Setup& setup = run().setup();
    return node <= setup.servers.back() || role_of(*setup.scenario, node) != nullptr;
  }

  Diagnosis diagnose(NodeId node, const Breakdown& breakdown) {
    Diagnosis diagnosis{.cause = breakdown.cause,
                        .role = run().role(node),
                        .output = breakdown.output,
                        .process_end = breakdown.process_end};
    if (diagnosis.process_end.empty() && breakdown.cause != Cause::kPanic) return diagnosis;
    read_crash_report(breakdown.output, diagnosis);
    if (diagnosis.exception.empty() || !diagnosis.site.empty()) return diagnosis;
    // The breakdown quotes only a few lines. The log has the frames, but also older errors.
    Diagnosis logged = diagnosis;
    read_crash_report(logs_[node].last(), logged);
    return logged.exception == diagnosis.exception ? logged : diagnosis;
  }

  void report(const TraceEvent& event, const Breakdown& breakdown) {
    using enum Breakdown::Kind;
    // No refusal explains a cycle of locks.
    const std::vector<Fact> refused =
        !threads_.empty() ? std::vector<Fact>() : refusals_.suspects(event.node, breakdown);
    if (breakdown.kind == kBadOutput && bad_output_ == BadOutputIs::kLeftOut && refused.empty())
      return;
    bool is_finding = breakdown.kind == kFailed || breakdown.kind == kBadOutput;
    const char* const advice =
        breakdown.kind == kHasTimers
            ? ": it polls or has timers of its own, so run it with --real-time"
            : "";
    const Fact end = fact(event, "cannot continue");
    std::vector<Fact> facts = facts_of_threads(event, threads_);
    facts.push_back(end);
    std::string subject = run().name_with_role(event.node);
    Diagnosis diagnosis = diagnose(event.node, breakdown);
    if (!refused.empty()) {
      subject = fmt::format("Seedbed does not support {}, which {} tried. Then {}",
                            list_refusals(refused), run().name(event.node), subject);
      facts.insert(facts.begin(), refused.front())->text.insert(0, "is refused ");
      is_finding = fault_has_fired_;
      if (!is_finding && !is_machine_dependent(diagnosis.cause))
        diagnosis.cause = Cause::kRefusedCall;
    }
    Breakdown without_output = breakdown;
    without_output.output.clear();
    conclude(is_finding ? CheckStatus::kViolation : CheckStatus::kInconclusive,
             subject + predicate_of(breakdown, dialect_) + advice, facts, event.index,
             {.actual = subject + predicate_of(without_output, dialect_) + advice,
              .expected = breakdown.due,
              .decided = end,
              .diagnosis = std::move(diagnosis)});
  }

  Dialect dialect_;
  BadOutputIs bad_output_;
  Refusals refusals_;
  std::string threads_;                // of a deadlock
  std::map<NodeId, OutputTail> logs_;  // since the start of each node
  bool fault_has_fired_ = false;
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
