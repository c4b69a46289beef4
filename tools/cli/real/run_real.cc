#include "tools/cli/real/run_real.h"

#include <fmt/format.h>

#include <memory>
#include <vector>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/driver/files/output_file.h"
#include "sim/history/formats/format.h"
#include "sim/real/process_faults.h"
#include "sim/real/real_run.h"
#include "sim/real/reserved_ports.h"
#include "sim/real/server.h"
#include "sim/run/plan/nodes.h"
#include "sim/run/plan/phases.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/text.h"
#include "tools/cli/real/local_cluster.h"

namespace seedbed {
namespace {

// On stderr: a line that is rewritten on a terminal, and a new one every ten seconds elsewhere.
class RealRunProgress {
 public:
  RealRunProgress(const Terminal& terminal, Duration total)
      : is_rewritten_(terminal.moving_progress), total_(total) {}
  ~RealRunProgress() {
    if (is_rewritten_) std::fputs("\r\x1b[K", stderr);
  }
  RealRunProgress(const RealRunProgress&) = delete;
  RealRunProgress& operator=(const RealRunProgress&) = delete;

  void show(Duration elapsed, const OperationCounts& operations) {
    if (elapsed - shown_ < (is_rewritten_ ? 200ms : 10s)) return;
    shown_ = elapsed;
    const std::string line =
        fmt::format("[{} of {} s] {} operations ok", elapsed / 1s, total_ / 1s, operations.ok);
    fmt::print(stderr, "{}", is_rewritten_ ? "\r\x1b[K" + line : line + "\n");
  }

 private:
  bool is_rewritten_;
  Duration total_;
  Duration shown_{};
};

// The scenario's faults that this run cannot cause.
std::vector<std::string_view> faults_left_out(const Scenario& resolved, bool starts_servers) {
  std::vector<std::string_view> names = configured_faults(resolved.data);
  if (starts_servers) std::erase_if(names, real::is_process_fault);
  return names;
}

void require_empty_data(const RealRunArguments& arguments) {
  std::error_code absent;
  if (arguments.data && !std::filesystem::is_empty(*arguments.data, absent) && !absent) {
    throw ConfigError(fmt::format(
        "--data {}: it is not an empty directory, and a history is checked from an empty state",
        *arguments.data));
  }
}

RunResult drive_servers(const RealRunArguments& arguments, const Selection& selection,
                        const Scenario& resolved, uint64_t seed, const Context& context,
                        std::vector<EventSink*> watchers) {
  const DataDirectory data(arguments.data);
  RealRunProgress progress(context.terminal, faults_end(resolved.data));
  real::RealRunOptions options{
      .data = data.path(), .watchers = std::move(watchers), .log = print_log_line};
  options.go_on = [&](Duration elapsed, const OperationCounts& operations) {
    progress.show(elapsed, operations);
    return !interrupted();
  };
  if (arguments.addresses) {
    options.addresses = addresses_of_servers(*arguments.addresses, resolved);
    return real::run_against_servers(resolved, seed, options);
  }
  const real::ReservedPorts ports(static_cast<size_t>(servers_of(resolved.data)));
  options.addresses = ports.addresses();
  const LocalCluster cluster{.seed = seed, .addresses = ports.addresses(), .data = data.path()};
  real::ServerProcesses servers(ports.addresses().size(),
                                server_command(context, selection, cluster), print_log_line);
  options.servers = &servers;
  return real::run_against_servers(resolved, seed, options);
}

std::string real_report(const RealRunArguments& arguments, const Selection& selection,
                        const Scenario& resolved, const RunResult& result, const EventLog& log,
                        const Context& context) {
  const std::string again = fmt::format("{} run {} --seed {} --real", context.called,
                                        selection.arguments, seed_text(result.seed));
  ReportFacts facts{.events = log.events(), .reproduce = again, .reproducible = false};
  if (arguments.history) {
    facts.next.push_back(
        {fmt::format("{} check {}", context.called, shell_word(*arguments.history)),
         "check the history again"});
  }
  facts.next.push_back(
      {fmt::format("{} hunt {} --seeds 1000 --explorer auto", context.called, selection.arguments),
       "the same in the simulator, with all checks"});
  ReportInput input = report_input(resolved, result, facts, context);
  input.is_real = true;
  return render(input, {.colour = context.terminal.colour, .details = arguments.details});
}

// A scenario's expectation is about simulated faults and all checks, so it does not apply here.
int real_exit_code(Verdict verdict) {
  if (verdict == Verdict::kViolation || verdict == Verdict::kLiveness) return kExitFinding;
  return verdict == Verdict::kInconclusive ? kExitInconclusive : kExitExpected;
}

}  // namespace

int run_real(const RealRunArguments& arguments, const Selection& selection, uint64_t seed,
             bool as_json, const Context& context) {
  const Scenario resolved = resolve(selection.scenario, seed);
  real::require_real_support(resolved);
  require_empty_data(arguments);
  const std::vector<std::string_view> left_out = faults_left_out(resolved, !arguments.addresses);
  if (!left_out.empty()) {
    fmt::print(stderr, "{}: note: a real run leaves out these faults: {}\n", context.program.name,
               join_with(left_out, ", "));
  }
  const InterruptGuard guard;
  std::unique_ptr<OutputFile> history_file;
  if (arguments.history)
    history_file = std::make_unique<OutputFile>(*arguments.history, OutputKind::kHistory);
  HistoryBuilder history;
  EventLog log(*resolved.protocol);
  std::vector<EventSink*> watchers;
  if (arguments.history) watchers.push_back(&history);
  if (!as_json) watchers.push_back(&log);
  const RunResult result = drive_servers(arguments, selection, resolved, seed, context, watchers);
  if (history_file != nullptr) {
    history_file->write(find_format("seedbed")->write(history.take()));
    history_file->commit();
  }
  if (interrupted() && result.verdict != Verdict::kViolation) {
    fmt::print(stderr, "{}: interrupted after {} operations\n", context.program.name,
               result.operations.total());
  } else if (as_json) {
    Json json = result_json(result, context.program.revision);
    json.erase("simulated_ns");
    json.erase("trace_hash");
    json["real"] = true;
    json["wall_ns"] = nanoseconds(result.end);
    json["faults"] = to_json(result.faults);
    json["faults_left_out"] = left_out;
    fmt::print("{}", dump(json));
  } else {
    fmt::print("{}", real_report(arguments, selection, resolved, result, log, context));
  }
  return interrupted() ? kExitInterrupted : real_exit_code(result.verdict);
}

}  // namespace seedbed
