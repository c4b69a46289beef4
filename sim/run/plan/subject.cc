#include "sim/run/plan/subject.h"

#include "sim/run/roles/program_roles.h"

namespace seedbed {
namespace {

// Its opening runs take a few seconds. The processor time for a small run matters only for slow
// code, because a number of runs usually ends that search.
constexpr TestSubject kBuiltInSystem{
    .opening_runs = 500, .explain_time = 8s, .small_run_time = 15s, .notable_delay = 2ms};

constexpr TestSubject kOwnNodes{.has_processes = true,
                                .is_black_box = true,
                                .has_slow_runs = true,
                                .opening_runs = 20,
                                .explain_time = 60s,
                                .small_run_time = 15s,
                                .notable_delay = 50ms};

constexpr TestSubject kUsersNodes = [] {
  TestSubject subject = kOwnNodes;
  subject.is_users_code = subject.shrinks_in_parallel = true;
  // Programs take a hundred times as long for an event, and some take long to start.
  subject.small_run_time = 10s;
  return subject;
}();

constexpr TestSubject kRealServers = [] {
  TestSubject subject = kUsersNodes;
  subject.has_own_io = subject.shares_starts = true;
  subject.small_run_time = 0s;  // their reports need no diagram, and their runs take seconds
  // Starting a few JVMs takes a minute. The step limit finds the hangs of real servers.
  subject.run_timeout = std::optional(std::chrono::minutes(10));
  return subject;
}();

}  // namespace

const TestSubject& subject_of(const ProtocolSpec& protocol) {
  if (protocol.runs_real_servers) return kRealServers;
  return protocol.runs_commands ? kOwnNodes : kBuiltInSystem;
}

const TestSubject& subject_of(const Scenario& scenario) {
  const TestSubject& subject = subject_of(*scenario.protocol);
  return &subject == &kOwnNodes && names_programs(scenario.data) ? kUsersNodes : subject;
}

}  // namespace seedbed
