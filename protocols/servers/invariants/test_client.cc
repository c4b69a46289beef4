#include "protocols/servers/invariants/test_client.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <map>

#include "protocols/servers/composer/words.h"
#include "protocols/servers/servers.pb.h"
#include "sim/check/payload.h"
#include "sim/os/supervisor/trace/tracee.h"
#include "sim/programs/channels/late_looks.h"
#include "sim/programs/channels/turns.h"
#include "sim/programs/checks/checks.h"
#include "sim/programs/checks/records_view.h"
#include "sim/programs/node/final_turns.h"
#include "sim/programs/node/fired_fault.h"
#include "sim/programs/node/node_setup.h"
#include "sim/programs/node/service.h"
#include "sim/run/plan/phases.h"
#include "sim/run/roles/program_roles.h"
#include "sim/workload/client_process.h"
#include "sim/workload/sites.h"

namespace seedbed::servers {
namespace {

const auto& test_roles(const Setup& setup) { return setup.options_as<wire::Options>().test_role(); }

class TestClient final : public Process {
 public:
  TestClient(Env& env, const Setup& setup, std::shared_ptr<programs::SharedRun> run,
             ClientTask task)
      : machine_(env, setup, std::move(run)), task_(std::move(task)) {}

  void start() override {
    machine_.boot();
    await_dependencies(machine_);
    prepare_node(machine_);
    announce_when_ready(machine_, nullptr);
    if (has_setup_phase(*machine_.setup().scenario)) machine_.shared().phase->await_end();
    const auto take = [&](const programs::Turn& turn) {
      run_tests(turn);
      return programs::AfterTurn::kContinues;
    };
    programs::take_turns(
        machine_.env(), task_, machine_.shared().phase->origin(), machine_.recorder(),
        *programs::lull_of(&machine_.setup()), take, nullptr,
        late_looks_of(machine_, [this] { return std::exchange(has_failed_, false); }));
  }

 private:
  // Blocks. A command that a fault has left hanging makes way for the final turns.
  void run_tests(const programs::Turn& turn) {
    Env& env = machine_.env();
    const run::Role& role = machine_.role();
    machine_.shared().turns->begin(env.self(), turn.number);
    wire::CommandStart start;
    start.set_name(role.name());
    start.set_turn(turn.number);
    env.probe(start);
    const NodeTime finals =
        task_.plan.end_of_faults(machine_.shared().phase->origin()) + task_.plan.quiet;
    const auto job =
        machine_.run(job_of_role(machine_, command_of(*machine_.setup().scenario, &role).line),
                     turn.is_final ? kForever : finals - env.now());
    wire::CommandEnd end;
    end.set_name(role.name());
    end.set_turn(turn.number);
    if (!job->status) {
      machine_.send_signal(*job, SIGKILL);
      end.set_outcome(wire::CommandEnd::KILLED);
    } else if (!job->succeeded()) {
      has_failed_ |= turn.is_final;
      end.set_outcome(wire::CommandEnd::FAILED);
      end.set_status(guest::describe_status(*job->status));
      end.set_output(job->describe_output());
    }
    env.probe(end);
  }

  programs::Machine machine_;
  ClientTask task_;
  bool has_failed_ = false;  // in the latest round of final turns
};

class TestsCheck final : public programs::RecordsCheck {
 public:
  explicit TestsCheck(const Setup& setup)
      : RecordsCheck("Tests", setup), looks_(setup.views->get<programs::LateLooks>(setup)) {}

  EventKinds interests() const override {
    using enum EventKind;
    return EventKinds(kProbe, kChoice, kFaultBegin, kFault, kDrop);
  }

  void on_event(const TraceEvent& event) override {
    fault_has_fired_ |= programs::shows_fired_fault(event);
    if (event.kind == EventKind::kChoice && event.name == sites::kTurnEvent)
      is_in_final_turn_[event.node] = event.value == 1;
    if (event.kind == EventKind::kChoice && event.name == programs::kLookAgainEvent) {
      looked_again_ = true;
      failures_.erase(event.node);
    }
    const auto* end = payload_as<wire::CommandEnd>(event);
    if (end == nullptr || end->outcome() == wire::CommandEnd::KILLED) return;
    const bool is_final = is_in_final_turn_[event.node];
    if (fault_has_fired_ && !is_final) return;
    evaluated();
    has_judged_final_turn_ |= is_final;
    if (end->outcome() == wire::CommandEnd::SUCCEEDED) return;
    const Failure failure{.fact = fact(event, in_words(*end)),
                          .message = fmt::format(
                              "{}, the command of {} {}{}",
                              fault_has_fired_ ? "after the faults were over" : "without any fault",
                              run().name_with_role(event.node), end->status(), end->output())};
    if (!is_final || looks_->patience() == Duration::zero()) return report(failure, "");
    failures_.try_emplace(event.node, failure);
  }

  void finish() override {
    if (!failures_.empty())
      report(failures_.begin()->second, looked_again_ ? looks_->mention_of_patience() : "");
    if (!has_judged_final_turn_)
      conclude(CheckStatus::kInconclusive, "the tests never ran to their end in a final turn");
  }

 private:
  struct Failure {
    Fact fact;
    std::string message;
  };

  void report(const Failure& failure, const std::string& addition) {
    conclude(CheckStatus::kViolation, failure.message + addition, {failure.fact},
             failure.fact.event,
             {.expected = "exit status 0", .diagnosis = {.role = run().role(failure.fact.node)}});
  }

  std::shared_ptr<programs::LateLooks> looks_;
  std::map<NodeId, Failure> failures_;  // in each client's latest round of final turns
  bool looked_again_ = false;
  std::map<NodeId, bool> is_in_final_turn_;
  bool fault_has_fired_ = false;
  bool has_judged_final_turn_ = false;
};

}  // namespace

std::unique_ptr<Process> make_test_client(Env& env, const Setup& setup,
                                          std::shared_ptr<programs::SharedRun> run,
                                          const ClientTask& task) {
  return std::make_unique<TestClient>(env, setup, std::move(run), task);
}

CheckSpec check_of_tests() {
  return {"Tests", "the command of options.test_role succeeds before and after the faults",
          Evidence::kClients, [](const Setup& setup) -> std::unique_ptr<Checker> {
            return test_roles(setup).empty() ? nullptr : std::make_unique<TestsCheck>(setup);
          }};
}

std::optional<Objection> objection_to_test_roles(const Setup& setup) {
  const run::Scenario& data = *setup.scenario;
  const auto objection = [](const std::string& what) {
    return Objection{"options.test_role", "options.test_role: " + what};
  };
  for (const std::string& name : test_roles(setup)) {
    const auto role = std::ranges::find(data.role(), name, &run::Role::name);
    if (role == data.role().end() || !role->client())
      return objection(fmt::format("'{}' is no role with `client: true`", name));
    if (!data.test_template().empty()) return objection("it cannot be combined with a template");
    if (data.limits().has_early_final_ms())
      return objection("limits.early_final_ms would judge the tests while the servers recover");
  }
  return std::nullopt;
}

}  // namespace seedbed::servers
