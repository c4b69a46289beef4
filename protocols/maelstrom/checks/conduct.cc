#include "protocols/maelstrom/checks/conduct.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocols/maelstrom/checks/judge.h"
#include "protocols/maelstrom/host/dialect.h"
#include "sim/check/replicas/progress.h"
#include "sim/core/limits.h"
#include "sim/programs/checks/checks.h"
#include "sim/programs/checks/refusals.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/scenario.pb.h"

namespace seedbed::maelstrom {
namespace {

Judge::Breach breach_of(const Observed& run, const Judge& judge, const Misdeed& misdeed) {
  const NodeId node = misdeed.fact.node;
  const std::string program =
      misdeed.command.empty() ? "" : fmt::format(" ({}, `{}`)", judge.role(node), misdeed.command);
  return {.message = fmt::format("{}{} {}", run.directory().name(node), program, misdeed.fact.text),
          .facts = {misdeed.fact},
          .due = misdeed.due,
          .cause = misdeed.cause};
}

void speaks_protocol(const Observed& run, Judge& judge) {
  judge.evaluated(run.starts() + run.calls().size());
  for (const Misdeed& misdeed : run.misdeeds()) {
    if (misdeed.kind == wire::Breakdown::MISSPOKE)
      return judge.find(breach_of(run, judge, misdeed));
  }
}

void is_available(const Observed& run, Judge& judge) {
  const std::chrono::milliseconds timeout(judge.options().client_timeout_ms());
  for (const Call* call : run.calls()) {
    const Time due = call->arrived.time + timeout;
    const auto interrupts = [&](const Outage& outage) {
      return outage.begin.node == call->arrived.node && outage.begin.time <= due &&
             outage.end >= call->arrived.time - timeout;
    };
    if (due > run.now() || std::any_of(run.outages().begin(), run.outages().end(), interrupts))
      continue;
    judge.evaluated();
    const bool is_result = call->ok() || is_error(call->reply, ErrorCode::kNoSuchKey) ||
                           is_error(call->reply, ErrorCode::kPreconditionFailed);
    if (is_result && call->answered.time <= due) continue;
    std::vector<Fact> facts{call->arrived};
    if (!call->reply.is_null()) facts.push_back(call->answered);
    return judge.find(
        {fmt::format("{} was up, and did not serve {} from {} within {} ms", call->server,
                     call->type, run.directory().name(call->client), timeout.count()),
         facts, call->type + "_ok, whether or not it can reach other nodes"});
  }
}

// Without this check, a node that has lost its data could hide the loss by not answering.
void final_reads_are_answered(const Observed& run, Judge& judge) {
  judge.evaluated(run.calls().size());
  std::map<std::string, const Call*> last;
  for (const Call* call : run.calls()) {
    if (call->is_final && (!last.contains(call->server) || !last[call->server]->ok()))
      last[call->server] = call;
  }
  for (const auto& [server, call] : last) {
    if (call->ok() || !run.completed()) continue;
    return judge.find({server + " serves no read, long after the faults are over",
                       {call->reply.is_null() ? call->arrived : call->answered},
                       call->type + "_ok",
                       CheckStatus::kLiveness});
  }
}

CheckSpec all_answer() {
  CheckSpec spec = check("AllAnswer", "every node that is asked for a final read serves it",
                         final_reads_are_answered);
  spec.make = [make = spec.make](const Setup& setup) {
    return has_own_workload(*setup.scenario) ? nullptr : make(setup);
  };
  return spec;
}

void messages_are_bounded(const Observed& run, Judge& judge) {
  const std::vector<Fact>& messages = run.messages_between_servers();
  const auto each = static_cast<uint64_t>(judge.options().messages_per_operation());
  const uint64_t budget = each * judge.planned_operations();
  judge.evaluated(run.calls().size());
  if (messages.size() <= budget) return;
  judge.find({fmt::format("the nodes sent each other {} messages for {} requests", messages.size(),
                          run.calls().size()),
              {messages[budget]},
              fmt::format("at most {}: {} for each of the scenario's {} operations", budget, each,
                          judge.planned_operations())});
}

class TimerExcuse final : public Checker {
 public:
  explicit TimerExcuse(std::unique_ptr<Checker> inner)
      : Checker(inner->name()), inner_(std::move(inner)), inner_interests_(inner_->interests()) {}

  EventKinds interests() const override {
    return inner_interests_.with(EventKind::kReached).with(EventKind::kEnd);
  }
  bool needs(Topic topic) const override { return inner_->needs(topic); }
  void share(const std::shared_ptr<RunHistory>& history) override { inner_->share(history); }

  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kReached) has_timer_ |= event.name == "maelstrom.pending_timer";
    if (event.kind == EventKind::kEnd) end_ = static_cast<RunEnd>(event.value);
    if (inner_interests_.contains(event.kind)) inner_->on_event(event);
    if (inner_->violated() && !has_timer_) announce_violation();
  }

  void finish() override {
    inner_->finish();
    CheckResult found = inner_->result();
    evaluated(found.evaluated);
    const bool is_broken =
        found.status == CheckStatus::kViolation || found.status == CheckStatus::kLiveness;
    const bool clients_wait = end_ == RunEnd::kTimeLimit || end_ == RunEnd::kIdle;
    if (has_timer_ && (is_broken || clients_wait)) {
      excuse_by("", CheckStatus::kLiveness,
                fmt::format("{}; a pending timer could explain that, so run the program under the "
                            "supervisor, or with --real-time",
                            is_broken ? found.message : "the clients did not finish"),
                std::move(found.facts), found.event, std::move(found.contrast));
    } else if (!found.weakness.empty()) {
      excuse_by(found.weakness, found.excused, found.message, std::move(found.facts), found.event,
                std::move(found.contrast));
    } else {
      conclude(found.status, found.message, std::move(found.facts), found.event,
               std::move(found.contrast));
    }
  }

 private:
  std::unique_ptr<Checker> inner_;
  EventKinds inner_interests_;
  bool has_timer_ = false;
  RunEnd end_ = RunEnd::kRunning;
};

// Leaves a program that stays silent after a refused system call to ProgramRuns.
class RefusalExcuse final : public Checker {
 public:
  RefusalExcuse(std::unique_ptr<Checker> inner, const Setup& setup)
      : Checker(inner->name()),
        inner_(std::move(inner)),
        inner_interests_(inner_->interests()),
        refusals_(setup, kDialect.name) {}

  EventKinds interests() const override {
    return inner_interests_.with(EventKind::kStart)
        .with(EventKind::kReached)
        .with(EventKind::kProbe);
  }
  bool needs(Topic topic) const override { return inner_->needs(topic); }

  void on_event(const TraceEvent& event) override {
    refusals_.on_event(event);
    const std::optional<programs::Breakdown> breakdown = kDialect.read(event);
    if (breakdown && !refusals_.suspects(event.node, *breakdown).empty()) excused_ = event.index;
    if (inner_interests_.contains(event.kind)) inner_->on_event(event);
  }

  void finish() override {
    inner_->finish();
    CheckResult found = inner_->result();
    evaluated(found.evaluated);
    if (found.event == excused_) return;
    conclude(found.status, found.message, std::move(found.facts), found.event,
             std::move(found.contrast));
  }

 private:
  std::unique_ptr<Checker> inner_;
  EventKinds inner_interests_;
  programs::Refusals refusals_;
  std::optional<EventIndex> excused_;
};

CheckSpec check_of_speech() {
  CheckSpec spec = check(
      "SpeaksProtocol",
      "a program prints only messages, and its replies have the fields that the workload asks for",
      speaks_protocol);
  spec.make = [make = spec.make](const Setup& setup) -> std::unique_ptr<Checker> {
    if (!names_programs(*setup.scenario)) return make(setup);
    return std::make_unique<RefusalExcuse>(make(setup), setup);
  };
  return spec;
}

}  // namespace

std::unique_ptr<Checker> excuse_pending_timers(std::unique_ptr<Checker> checker,
                                               const Setup& setup) {
  if (checker == nullptr || !names_programs(*setup.scenario)) return checker;
  for (const char* name : {"ProgramRuns", "SpeaksProtocol", "EchoesBack", "UniqueIds"}) {
    if (checker->name() == name) return checker;
  }
  return std::make_unique<TimerExcuse>(std::move(checker));
}

std::vector<CheckSpec> checks_of_conduct() {
  return {programs::check_of_programs(kDialect, programs::BadOutputIs::kLeftOut),
          check_of_speech()};
}

std::vector<CheckSpec> checks_of_service() {
  return {
      check("Available", "a node that is up serves every request in time, even when it is cut off",
            is_available, [](const wire::Options& options) { return options.always_available(); }),
      check("MessagesBounded", "nodes send each other no more messages than the scenario allows",
            messages_are_bounded,
            [](const wire::Options& options) { return options.messages_per_operation() > 0; }),
      all_answer(),
      {"Progress", "once the faults are over, every client is served again", Evidence::kClients,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         if (has_own_workload(*setup.scenario)) return programs::make_progress_check(setup);
         return std::make_unique<ProgressChecker>("Progress", setup.clients, setup.liveness_bound);
       }}};
}

}  // namespace seedbed::maelstrom
