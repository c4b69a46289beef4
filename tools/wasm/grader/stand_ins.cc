// What the code for users' programs asks of the supervisor and the host, beyond ../stand_ins.cc.
// The functions that an exercise of the course reaches answer for a cooperative node whose bytes
// are not logged. The others serve roles, their histories and checkers, shared objects and
// debuggers, and refuse.
#include "sim/core/check.h"
#include "sim/explore/reproducer/replay/byte_comparison.h"
#include "sim/history/formats/model_words.h"
#include "sim/history/formats/service_words.h"
#include "sim/os/process/host_limits.h"
#include "sim/os/process/stderr_tap.h"
#include "sim/os/supervisor/guest.h"
#include "sim/programs/checks/checks.h"
#include "sim/programs/disk/node_disk.h"
#include "sim/programs/node/prepared_host.h"
#include "sim/programs/node/world_port.h"
#include "sim/programs/records/crash_reports.h"
#include "sim/programs/runner/runner.h"

namespace seedbed {
namespace {

[[noreturn]] void refuse_processes(const char* function = __builtin_FUNCTION()) {
  throw ConfigError(std::string("A browser can run only the learner's own program, and has no ") +
                    function + "().");
}

}  // namespace

void note_output(Reproducer&, const RunResult&) {}
void StderrTap::offer(StderrChunk) {}
ByteComparison compare_bytes(const ProgramOutput&, const ProgramOutput&) { return {}; }

ChildFailure failure_after(Shortage) { refuse_processes(); }
void* symbol_in(const ChildCommand&, const char*) { refuse_processes(); }
std::optional<ServiceKind> service_of(std::string_view) { refuse_processes(); }
ServiceReading read_service_operations(const History&, ServiceKind) { refuse_processes(); }
ModelWords in_model_words(History) { refuse_processes(); }

namespace guest {

RunState::~RunState() = default;
std::string first_difference(const CallLog&, const CallLog&) { return ""; }

const Support& support() { refuse_processes(); }
void OutputLog::add_unsupervised(const std::string&, Duration, std::string_view) {
  refuse_processes();
}

}  // namespace guest

namespace programs {

// It would only tell one crash from another, and needs a library of regular expressions.
void read_crash_report(std::string_view, Diagnosis&) {}

std::unique_ptr<Checker> make_users_checks(const Setup& setup, LimitsOf) {
  if (!setup.scenario->checker().empty()) refuse_processes();
  return nullptr;
}

void reach_with_detail(Env&, std::string_view, std::string_view) { refuse_processes(); }
bool may_lie_on_disk(const std::string&) { refuse_processes(); }
void inspect_node(const RunnerOptions&, Inspection&) { refuse_processes(); }
std::unique_ptr<Process> make_prepared_host(Env&, const Setup&, const NodeOptions&,
                                            ProcessFactory) {
  refuse_processes();
}

}  // namespace programs
}  // namespace seedbed
