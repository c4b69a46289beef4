// Kernel: the state that Linux would keep for one supervised program: its clock, processes, threads
// and timers. The files in calls/ change it, and scheduler.h runs it. Private to sim/os/supervisor.
#pragma once

#include <sys/resource.h>
#include <sys/types.h>

#include <array>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/core/time.h"
#include "sim/os/process/memory_limit.h"
#include "sim/os/process/usage_clock.h"
#include "sim/os/supervisor/call_log.h"
#include "sim/os/supervisor/call_observer.h"
#include "sim/os/supervisor/capabilities.h"
#include "sim/os/supervisor/command.h"
#include "sim/os/supervisor/credentials.h"
#include "sim/os/supervisor/descriptor_table.h"
#include "sim/os/supervisor/epoch.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/guest.h"
#include "sim/os/supervisor/port.h"
#include "sim/os/supervisor/spin/loop_inputs.h"
#include "sim/os/supervisor/spin/search_pace.h"
#include "sim/os/supervisor/spin/spin_sites.h"
#include "sim/os/supervisor/spin/spin_state.h"
#include "sim/os/supervisor/stream.h"
#include "sim/os/supervisor/thread_index.h"
#include "sim/os/supervisor/trace/tracee.h"
#include "sim/os/supervisor/trace/vdso.h"
#include "sim/os/supervisor/work/work_meter.h"

namespace seedbed::guest {

class Breakpoints;
class Instruments;
class TestGate;
struct IoWorker;

// Below the size from which a JVM takes a collector with many threads.
inline constexpr uint64_t kMachineMemoryBytes = uint64_t{1536} << 20;
inline constexpr rlim_t kMaxOpenFiles = 1 << 20;  // fs.nr_open
inline constexpr size_t kMaxThreads = 10'000;
inline constexpr size_t kMaxThreadNameBytes = 15;
// The parent of orphans. It has a Process only with ProcessOne::kMainProcess.
inline constexpr int kInitProcess = 1;

// The result of a system call, which is a negative errno on failure. Nothing if the call has none
// yet.
using Outcome = std::optional<int64_t>;
// As a result, this makes the thread repeat its call. It is the kernel's ERESTARTNOINTR.
inline constexpr int64_t kRestartCall = -513;

struct Deadline {
  Duration time{};
  ClockKind clock = ClockKind::kMonotonic;
};

struct Timer {
  std::optional<Deadline> next;             // nothing: disarmed
  Duration interval{};                      // zero: it expires once
  ClockKind clock = ClockKind::kMonotonic;  // of absolute settings
  std::function<void(uint64_t expirations)> expire;
};

// Tells whether anything has changed that could end a wait.
struct WaitAlarm {
  virtual ~WaitAlarm() = default;
  // Called before each attempt. It clears `has_rung`, if the alarm will notice the next change.
  virtual void reset() = 0;

  bool has_rung = true;
};

// A system call that cannot finish yet.
struct Wait {
  enum class OnSignal {
    kFail,     // with EINTR
    kRestart,  // after the handler, if that has SA_RESTART
    kGoOn,     // the signal waits for the call
  };

  // Tries to finish the call, whenever anything may have changed. May be empty.
  std::function<Outcome()> attempt = nullptr;
  std::optional<Deadline> deadline = std::nullopt;
  int64_t on_timeout = 0;
  OnSignal on_signal = OnSignal::kFail;
  // Called when a signal ends the wait. It may return a result to use instead of EINTR.
  std::function<Outcome()> interrupted = nullptr;
  Address mask = 0;  // of the signals that are blocked during the wait; 0: those of the thread
  // The wait outlasts its deadline by this much, unless another thread has just been held up.
  // Polling then costs less, and Go's monitor thread still notices a slow call at once.
  Duration slack{};
  // If set, `attempt` is repeated only after the alarm has rung, and at the deadline.
  std::shared_ptr<WaitAlarm> alarm = nullptr;
};

struct FutexWait {
  Address address = 0;
  uint32_t bits = 0;
  bool is_private = false;
};

struct SignalAction {
  Address handler = 0;  // or SIG_DFL, SIG_IGN
  uint64_t flags = 0;
};

// A segment of System V shared memory.
struct SharedSegment {
  key_t key = 0;
  uint64_t size = 0;
  int creator = 0;
  uint32_t user = 0;
  uint32_t group = 0;
  bool is_removed = false;
  Inode file;  // has no name
};

// The file that a process has mapped last. The kernel keeps it open, because a loader maps each
// library several times.
struct MappedFile {
  std::weak_ptr<Description> description;
  std::string host_path;
  int64_t host_descriptor = -1;
};

// A context of io_setup(2).
struct IoContext {
  size_t capacity = 0;
  std::string events = {};  // an io_event for each request that is complete
  // By thread: how many requests of its current io_submit(2) have been accepted.
  std::map<int, int64_t> submitted = {};
  std::map<uint64_t, std::shared_ptr<IoWorker>> workers = {};  // of the pending requests, by number
  uint64_t workers_made = 0;
  bool is_destroyed = false;  // io_destroy(2) waits for its workers
};

// A description with O_ASYNC.
struct SignalDrivenIo {
  std::weak_ptr<Description> description;
  uint64_t signalled_at = 0;  // its wakeups()
};

using ResourceLimits = std::array<rlimit, RLIM_NLIMITS>;
ResourceLimits default_resource_limits();

// A fork and a FrozenProcess copy it as one value, and then replace what the copy must not share.
struct Process {
  int id = 0;  // as the program sees it
  pid_t host_id = 0;
  int parent = kInitProcess;
  int group = 0;
  int session = 0;
  int address_space = 0;      // the id of the process whose memory this one uses
  std::optional<int> status;  // as wait(2) reports it; set when the process has ended
  Credentials credentials;
  ResourceLimits limits = default_resource_limits();
  DescriptorTable descriptors;
  MappedFile mapped_file;
  std::shared_ptr<Breakpoints> breakpoints;                    // of its address space
  std::map<Address, std::shared_ptr<SharedSegment>> segments;  // attached with shmat(2)
  std::map<Address, IoContext> io_contexts;
  std::string directory;
  std::string executable;
  std::string auxiliary_vector;
  mode_t umask = 022;
  std::array<SignalAction, NSIG> actions{};
  std::vector<siginfo_t> signals;  // pending, for any thread
  std::shared_ptr<Timer> alarm;
  std::map<int, std::shared_ptr<Timer>> timers;  // of timer_create(2)
  std::shared_ptr<Command> command;              // that has started it or an ancestor

  std::string name;  // of its first thread, once that has ended
  Duration started{};
  bool has_own_image = false;                 // it has called execve(2) since its fork
  std::optional<bool> has_unnamed_compilers;  // see KnownRuntime; known from its first wake-up
  int parent_thread = 0;
  int parent_death_signal = 0;  // sent when `parent_thread` ends
  int exit_signal = SIGCHLD;
  bool is_subreaper = false;
  bool is_stopped = false;
  bool was_refused_reservation = false;  // by a limit of the host: see trace/host_memory.h
  std::optional<int> job_status;         // a stop or continuation that wait(2) has yet to report
  Capabilities capabilities;

  // These are only stored.
  bool is_dumpable = true;
  bool has_no_new_privileges = false;
  bool has_no_huge_pages = false;
  int oom_score_adjustment = 0;
};

// The settings of sched(7). They are only stored: the seed decides which thread runs.
struct SchedulingSettings {
  static constexpr uint64_t kDefaultTimerSlackNs = 50'000;

  int nice = 0;
  int policy = 0;
  int priority = 0;
  bool resets_on_fork = false;
  uint64_t affinity = ~uint64_t{0};
  uint64_t timer_slack_ns = kDefaultTimerSlackNs;
};

// The fields of a thread that hold in any incarnation of the machine. A FrozenProcess copies them.
struct ThreadAttributes {
  int id = 0;  // as the program sees it
  std::string name;
  // "1.3.2" is the second thread or process that the third one of the node's first command has
  // started. Unlike the id, it does not depend on the schedule.
  std::string lineage;
  uint32_t children = 0;      // the threads and processes that it has started
  Address clear_on_exit = 0;  // set_tid_address(2)
  SchedulingSettings scheduling;
  bool runs_first = false;  // see KnownRuntime::compiler_threads
};

// The fields that refer to the clock, counters or current call of one Kernel. A thread that is
// thawed from a FrozenProcess begins with their defaults, and repeats its call.
struct ThreadActivity {
  enum class State {
    kAtCall,    // stopped at a call that has not been looked at
    kReady,     // can execute its next instruction
    kWaiting,   // in `wait`
    kParked,    // in a loop that only another thread can end
    kFinished,  // about to be removed
  };

  State state = State::kReady;
  uint64_t ticket = 0;  // orders the runnable threads, and those that wait for a futex
  uint64_t steps = 0;
  uint64_t yields = 0;  // by sched_yield(2), at the end of a busy slice, or by a thread switch
  Wait wait;
  std::optional<FutexWait> futex;
  uint32_t fruitless_polls = 0;           // calls in a row that have found nothing, without waiting
  std::optional<Duration> loading_since;  // its execve(2) is still taking time
  // It is stalled, or has yielded in a spin loop. Until then it neither runs nor gets a signal.
  std::optional<Duration> held_until;
  std::string_view last_call;  // until the thread resumes after it
  Address stalled_at = 0;      // a breakpoint that it has yet to pass
  uint32_t walks = 0;          // into generated code
  uint32_t vain_retries = 0;   // of its spin loop, in a row, while another thread was stalled

  std::vector<siginfo_t> signals;           // pending
  std::optional<siginfo_t> raised;          // handed to the kernel, which delivers it next
  mutable std::optional<uint64_t> blocked;  // the signal mask, if read since the thread last ran

  ThreadIndex::Entry index_entry;
  bool gives_way = false;  // to the other runnable threads, after its current call
  WorkMeter work;
  std::optional<uint64_t> step_of_reading;  // in which it has last read the clock
  bool polls_clock = true;                  // its call to read the clock is a fruitless poll

  SpinState spin;
  LoopInputs spin_inputs;  // of the loop in which it was last parked
  SpinWatch spin_watch;
  std::optional<CallLog::Entry> logged;  // the current call
  std::string shown_call;                // its beginning, for --strace
};

struct Thread : ThreadAttributes, ThreadActivity {
  Thread(Process& owner, int own_id, pid_t host_id) : process(owner), tracee(host_id) {
    id = own_id;
  }

  Process& process;
  Tracee tracee;
};
static_assert(sizeof(Thread) == sizeof(ThreadAttributes) + sizeof(ThreadActivity) + sizeof(void*) +
                                    sizeof(Tracee),
              "a new field belongs in ThreadAttributes if a copy keeps it, else in ThreadActivity");

struct Kernel {
  explicit Kernel(GuestOptions guest_options);
  // Kills all processes.
  ~Kernel();
  Kernel(const Kernel&) = delete;
  Kernel& operator=(const Kernel&) = delete;

  // --- Time, as the program sees it ---

  Duration now(ClockKind clock = ClockKind::kMonotonic) const;
  // Advances the clock by the cost of a reading, and returns it.
  Duration read_clock(ClockKind clock);
  void advance_clock(Duration by) { vdso.clock().monotonic += by; }
  // Catches up with the node's clocks. The program's monotonic clock never goes back.
  void synchronize_clock();
  Duration time_until(const Deadline& deadline) const {
    return deadline.time - now(deadline.clock);
  }
  Deadline after(Duration duration) const { return {now() + duration}; }
  std::shared_ptr<Timer> add_timer(std::function<void(uint64_t expirations)> expire);

  // --- Entropy ---

  uint64_t random_bits();
  std::string random_bytes(size_t size);

  // --- Processes and threads ---

  bool has_own_init() const { return options.process_one == ProcessOne::kMainProcess; }
  // The parent of commands, and of the processes for which no program will wait.
  int outside_parent() const { return has_own_init() ? 0 : kInitProcess; }
  // The main process, if process 1 only stands before it. Otherwise null.
  Process* process_behind_init() const {
    return options.process_one == ProcessOne::kDockerInit ? find_process(main_process) : nullptr;
  }
  Process* find_process(int id) const;
  Thread* find_thread(int id) const;
  std::vector<Thread*> threads_of(const Process& process) const;
  // The oldest other thread of the same process; null if there is none.
  Thread* sibling_of(const Thread& thread) const;
  Thread& add_thread(Process& process, int id, pid_t host_id);
  // Sets Thread::held_until.
  void hold(Thread& thread, Duration until) {
    thread.held_until = until;
    latest_hold = now();
  }
  // Makes the next sweep() free `thread`.
  void finish_thread(Thread& thread);
  // Ends the current call of `thread` with `result`.
  void finish_call(Thread& thread, int64_t result);
  // Adds the current call of `thread` to the log.
  void log_call(Thread& thread, int64_t result);
  // The processors that `thread` may use, as a mask.
  uint64_t affinity_of(const Thread& thread) const {
    return thread.scheduling.affinity & (~uint64_t{0} >> (64 - options.processors));
  }
  // Kills the threads of `process`, and tells its parent. `status` is as wait(2) reports it.
  void end_process(Process& process, int status);
  // Kills and reaps all processes on the host. The program must not run afterwards.
  void kill_processes() const;
  // Frees finished threads, and ended processes that no parent will wait for.
  void sweep();

  GuestOptions options;
  Port* port = nullptr;  // valid while the program runs
  Vdso vdso;
  uint64_t entropy = 0;
  Duration started{};

  std::shared_ptr<Channel> input = std::make_shared<Channel>(Channel::kUnlimited);
  std::shared_ptr<Channel> output = std::make_shared<Channel>(Channel::kUnlimited);
  std::shared_ptr<Channel> errors = std::make_shared<Channel>(Channel::kUnlimited);
  std::shared_ptr<Channel> records = std::make_shared<Channel>(Channel::kUnlimited);
  uint64_t bytes_printed() const {
    return output->bytes_written() + errors->bytes_written() + records->bytes_written();
  }

  ThreadIndex index;  // outlives the threads, whose sockets ring alarms when they close
  std::vector<std::unique_ptr<Process>> processes;
  std::vector<std::unique_ptr<Thread>> threads;  // in the order of their creation
  std::vector<std::weak_ptr<Timer>> timers;
  int next_id = 0;
  std::vector<std::shared_ptr<Command>> commands;  // of Guest::start()
  int first_process = 0;                           // 0: the guest has only such commands
  std::optional<int> exit_status;                  // of the first process
  int main_process = 0;                            // see CommandPurpose
  bool needs_sweep = false;

  std::map<int, std::shared_ptr<SharedSegment>> segments;  // by id
  int segments_made = 0;
  uint64_t anonymous_files_made = 0;
  uint64_t renames = 0;
  std::vector<SignalDrivenIo> signal_driven;
  std::vector<std::weak_ptr<IoWorker>> io_workers;  // whose time has come
  int io_workers_made = 0;
  // The paths that programs know for the private files that they have mapped, by the host's path.
  std::map<std::string, std::string> mapped_names;
  const std::string& known_path(const std::string& host_path) const {
    const auto known = mapped_names.find(host_path);
    return known == mapped_names.end() ? host_path : known->second;
  }
  std::shared_ptr<Instruments> instruments;  // may be null
  CallObserver* observer = nullptr;
  TestGate* test_gate = nullptr;
  int commands_started = 0;

  Duration latest_hold{};        // when a thread last got its `held_until`
  Thread* current = nullptr;     // the thread that ran last
  bool stops_at_line = false;    // Guest::Until::kLine
  bool has_moved_bytes = false;  // a transfer has, perhaps without finishing
  uint64_t next_ticket = 0;
  uint64_t calls = 0;
  uint64_t progress_without_call = 0;  // counts continued transfers, and ends of processes
  Duration time_of_work{};             // that the threads' WorkMeters have charged
  int64_t busy_slices = 0;             // in a row, also across input
  std::set<std::string> opened_host_files;
  SpinCounters spin_counters;
  SearchPace search_pace;
  std::set<int> reported_spinners;  // threads

  // Since the program was last idle, or got input:
  Duration burst_began{};
  uint64_t burst_steps = 0;
  UsageClock burst_clock;
  uint64_t printed_before_burst = 0;

  std::chrono::nanoseconds time_of_ended{};  // processor time of the processes that have ended
  MemoryLimit memory_limit;

  pid_t supervisor;  // a fork of this process must leave the program alone
  CallLog::TextId logged_name = 0;
};

// The kernels whose programs this process supervises, the oldest first.
std::vector<Kernel*> own_kernels();
Kernel& newest_kernel();

}  // namespace seedbed::guest
