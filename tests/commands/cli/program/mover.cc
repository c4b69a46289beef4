// The command line with the protocol `mover`: a key-value server that reports a migration on a
// fixed schedule, slows down while it copies, and holds writes back at cutover. `front` is a proxy
// for it.
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/history/history.pb.h"
#include "sim/run/components/component_client.h"
#include "sim/world/migration_report.pb.h"
#include "tests/commands/cli/program/kv.h"
#include "tools/cli/cli.h"

namespace seedbed {
namespace {

using world::MigrationReport;

// As the client of kv asks.
struct Access {
  using Request = history::Entry;
  using Response = history::Operation;
};

class Mover final : public Process {
 public:
  explicit Mover(Env& env) : env_(env) {}

  void start() override {
    env_.serve<Access>([this](NodeId, const history::Entry& ask) -> Result<history::Operation> {
      if (copying_) env_.sleep(3ms);
      while (paused_ && ask.function() != kGet) env_.sleep(1ms);
      history::Operation answer;
      store(apply(operation_from(ask.function(), ask.operation())), &answer);
      return answer;
    });
    env_.sleep(1s);
    report(MigrationReport::MILESTONE_BEGUN, "copy", 0);
    copying_ = true;
    env_.sleep(600ms);
    report(MigrationReport::MILESTONE_NONE, "catch up", 4000);
    copying_ = false;
    env_.sleep(200ms);
    report(MigrationReport::MILESTONE_WRITES_PAUSED, "cutover", 500);
    paused_ = true;
    env_.sleep(300ms);
    report(MigrationReport::MILESTONE_WRITES_RESUMED, "cleanup", 0);
    paused_ = false;
    env_.sleep(100ms);
    report(MigrationReport::MILESTONE_COMPLETED, "", 0);
  }

 private:
  void report(MigrationReport::Milestone milestone, const std::string& phase, uint64_t bytes) {
    MigrationReport report;
    report.set_migration("move");
    report.set_milestone(milestone);
    report.set_phase(phase);
    report.set_bytes_moved(bytes);
    report.set_rows_moved(bytes / 100);
    env_.component("coordinator").probe(report);
  }

  Response apply(const Operation& operation) {
    std::optional<std::string>& value = values_[operation.key];
    if (operation.function == kGet) return value ? Response::found(*value) : Response::absent();
    if (operation.function == kCas && value != operation.expected) return Response::mismatch();
    value = operation.function == kDelete ? std::nullopt : std::optional(operation.argument);
    return Response::done();
  }

  Env& env_;
  std::map<std::string, std::optional<std::string>> values_;
  bool copying_ = false;
  bool paused_ = false;
};

// Passes every operation on to the component that it uses.
class Front final : public Process {
 public:
  Front(Env& env, const Setup& setup) : env_(env), store_(env, setup) {}

  void start() override {
    env_.serve<Access>([this](NodeId, const history::Entry& ask) -> Result<history::Operation> {
      const Response response = store_.perform(operation_from(ask.function(), ask.operation()));
      if (!response.ok()) return Error::kTimeout;
      history::Operation answer;
      store(response, &answer);
      return answer;
    });
  }

 private:
  Env& env_;
  ComponentClient store_;
};

// Reports each phase as a span.
class PhaseSpans final : public EventSink {
 public:
  explicit PhaseSpans(std::function<void(const Span&)> went_on) : went_on_(std::move(went_on)) {}
  EventKinds interests() const override { return EventKinds(EventKind::kProbe); }
  void on_event(const TraceEvent& event) override {
    const auto* report = dynamic_cast<const MigrationReport*>(event.payload);
    if (report == nullptr) return;
    if (!phase_.empty()) went_on_({.what = phase_, .begin = since_, .end = event.time});
    phase_ = report->phase();
    since_ = event.time;
  }

 private:
  std::function<void(const Span&)> went_on_;
  std::string phase_;
  Time since_{};
};

ProtocolSpec mover_spec() {
  ProtocolSpec spec = kv::spec();
  spec.name = "mover";
  spec.mutants.clear();
  spec.probes.clear();
  spec.make_process = [](Env& env, const Setup&) { return std::make_unique<Mover>(env); };
  spec.make_spans = [](const Setup&, std::function<void(const Span&)> went_on) {
    return std::make_unique<PhaseSpans>(std::move(went_on));
  };
  return spec;
}

ProtocolSpec front_spec() {
  ProtocolSpec spec = kv::spec();
  spec.name = "front";
  spec.make_process = [](Env& env, const Setup& setup) {
    return std::make_unique<Front>(env, setup);
  };
  return spec;
}

}  // namespace
}  // namespace seedbed

int main(int argc, char** argv) {
  const std::vector<seedbed::ProtocolSpec> protocols{seedbed::mover_spec(), seedbed::front_spec(),
                                                     seedbed::kv::spec()};
  return seedbed::run_command_line(argc, argv, protocols, {.revision = "r1"});
}
