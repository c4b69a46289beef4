// Counts what a fixed piece of work costs the supervisor, for tools/dev/instructions:
//
//   counted_supervisor WORK    supervisor/calls, /files, /threads or /processes: rounds of guest.cc
//                              servers/requests: a client's request over TCP, which a server syncs
//
// Prints the supervisor's instructions and its system calls, for each round or request. The
// supervised programs are not counted. Exits with 4 if the supervisor cannot run here.
//
// valgrind cannot run the supervisor, whose children install a seccomp filter. So this process
// traces a child that does the work three times: to warm up, from one system call to the next, and
// by single steps. A step takes microseconds, so the work must be small.
#include <fmt/format.h>
#include <sched.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <filesystem>

#include "protocols/servers/spec.h"
#include "sim/core/guard.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/guest.h"
#include "sim/run/run.h"

// The linker sends the supervisor's calls here. With a clock that stands still and no timer, it
// takes no samples of the programs, whose number would depend on the machine's speed.
// NOLINTBEGIN(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" {
int __real_clock_gettime(clockid_t clock, timespec* time);
int __wrap_clock_gettime(clockid_t clock, timespec* time) {
  if (clock != CLOCK_MONOTONIC_COARSE) return __real_clock_gettime(clock, time);
  *time = {.tv_sec = 1, .tv_nsec = 0};
  return 0;
}
int __wrap_timer_settime(timer_t /*timer*/, int /*flags*/, const itimerspec* /*setting*/,
                         itimerspec* /*previous*/) {
  return 0;
}
}
// NOLINTEND(bugprone-reserved-identifier,readability-identifier-naming)

namespace seedbed {
namespace {

constexpr int kCannotRun = 4;
constexpr int kMarker = SIGUSR1;  // ends the warm-up and each counted pass
constexpr int kPasses = 3;
constexpr size_t kRounds = 2;  // in each pass
constexpr unsigned kHangSeconds = 1200;

constexpr const char* kScenario = R"(
  protocol: "servers"
  role { name: "server" command: "./counted_guest server" }
  role { name: "client" command: "./counted_guest client" client: true }
  workload { operations: 4 final_operations: 1 }
  faults { end_ms: 1000 }
  limits { settle_ms: 0 })";

class FixedPort final : public guest::Port {
 public:
  Duration monotonic_time() override { return now; }
  Duration wall_time() override { return now; }
  uint64_t random_bits() override { return 1; }
  size_t choose_thread(size_t /*runnable*/) override { return 0; }
  void report(guest::Limitation /*limitation*/, std::string_view /*detail*/) override {}

  Duration now{};
};

void run_rounds(const std::string& kind) {
  FixedPort port;
  guest::Guest guest({.command = {"./counted_guest " + kind, std::filesystem::current_path()},
                      .files = std::make_shared<guest::FileTree>()},
                     port);
  std::string input(kRounds, 'x');
  input.back() = '\n';
  for (int pass = 0; pass < kPasses; ++pass) {
    guest.write_input(input);
    while (const std::optional<Duration> wake_up = guest.run(port)) port.now = *wake_up;
    CHECK(guest.take_line().has_value());
    raise(kMarker);
  }
}

// Makes each pass of a run one request, from a return to the next. Starting the programs would take
// millions of steps.
class MarkReturns final : public EventSink {
 public:
  EventKinds interests() const override { return EventKinds(EventKind::kReturn); }
  void on_event(const TraceEvent& /*event*/) override {
    const ChildDoor door;
    if (++returns_ <= kPasses) raise(kMarker);
  }

 private:
  int returns_ = 0;
};

void run_servers() {
  const std::vector<ProtocolSpec> protocols{servers::spec()};
  const Scenario scenario = parse_scenario(kScenario, "counted", "counted.textproto", protocols);
  Runner runner;
  CHECK(runner.run(scenario, 1).operations.ok > kPasses);
  MarkReturns marks;
  runner.run(scenario, 1, {.watchers = {&marks}});
}

[[noreturn]] void work_as_tracee(const std::string& work) {
  if (!guest::support().obstacle.empty() || ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) != 0) {
    _exit(kCannotRun);
  }
  raise(SIGSTOP);
  // A traced process is interrupted even by a signal that it ignores.
  sigset_t blocked;
  sigemptyset(&blocked);
  sigaddset(&blocked, SIGCHLD);
  sigprocmask(SIG_BLOCK, &blocked, nullptr);
  alarm(kHangSeconds);
  std::filesystem::current_path(std::filesystem::read_symlink("/proc/self/exe").parent_path());
  if (work == "servers/requests") {
    run_servers();
  } else {
    run_rounds(work.substr(work.find('/') + 1));
  }
  std::exit(0);
}

// Resumes the stopped `child` with `request` until its next marker. Returns how often it trapped.
uint64_t count_traps(pid_t child, decltype(PTRACE_CONT) request) {
  uint64_t traps = 0;
  for (int64_t signal = 0; signal != kMarker;) {
    int status = 0;
    ptrace(request, child, nullptr, signal);
    CHECK(waitpid(child, &status, 0) == child && WIFSTOPPED(status));
    signal = WSTOPSIG(status) == SIGTRAP ? 0 : WSTOPSIG(status);
    if (signal == 0) ++traps;
  }
  return traps;
}

int count(const std::string& work) {
  // Steps are several times faster if both processes share a processor.
  cpu_set_t processor;
  CPU_ZERO(&processor);
  CPU_SET(sched_getcpu(), &processor);
  sched_setaffinity(0, sizeof(processor), &processor);

  const pid_t child = fork();
  if (child == 0) work_as_tracee(work);
  int status = 0;
  CHECK(waitpid(child, &status, 0) == child);
  if (WIFEXITED(status) && WEXITSTATUS(status) == kCannotRun) return kCannotRun;
  ptrace(PTRACE_SETOPTIONS, child, nullptr, PTRACE_O_EXITKILL);
  count_traps(child, PTRACE_CONT);
  const uint64_t calls = count_traps(child, PTRACE_SYSCALL) / 2;  // entries and exits
  const uint64_t instructions = count_traps(child, PTRACE_SINGLESTEP);
  ptrace(PTRACE_DETACH, child, nullptr, nullptr);
  CHECK(waitpid(child, &status, 0) == child && status == 0);
  const uint64_t parts = work == "servers/requests" ? 1 : kRounds;
  fmt::print("{} {}\n", instructions / parts, calls / parts);
  return 0;
}

}  // namespace
}  // namespace seedbed

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  return seedbed::count(argv[1]);
}
