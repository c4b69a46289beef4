#include "sim/os/supervisor/guest.h"

#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <system_error>
#include <utility>

#include "sim/core/guard.h"
#include "sim/os/process/host_limits.h"
#include "sim/os/supervisor/calls/io_workers.h"
#include "sim/os/supervisor/code/runtime_files.h"
#include "sim/os/supervisor/command.h"
#include "sim/os/supervisor/deadlock.h"
#include "sim/os/supervisor/image.h"
#include "sim/os/supervisor/kernel.h"
#include "sim/os/supervisor/scheduler.h"
#include "sim/os/supervisor/signals.h"
#include "sim/os/supervisor/snapshot/restart_template.h"
#include "sim/os/supervisor/stalls/breakpoints.h"
#include "sim/os/supervisor/stalls/instruments.h"
#include "sim/os/supervisor/trace/affinity.h"
#include "sim/os/supervisor/trace/launch.h"
#include "sim/os/supervisor/trace/matched_traps.h"

namespace seedbed::guest {
namespace {

void join_world(Kernel& kernel, Port& port) {
  kernel.port = &port;
  kernel.entropy = port.random_bits();
  kernel.vdso.clock().monotonic = {};
  kernel.vdso.clock().until_slow_reading = kReadingsPerSlowOne;
  kernel.synchronize_clock();
  kernel.advance_clock(kernel.options.start_delay);
  kernel.started = kernel.now();
  if (kernel.options.log != nullptr)
    kernel.logged_name = kernel.options.log->intern(kernel.options.name);
}

std::string describe_end(const std::optional<int>& status) {
  return status ? describe_status(*status) : "closed its stdout";
}

std::unique_ptr<Kernel> boot(GuestOptions options, Port& port) {
  auto kernel = std::make_unique<Kernel>(std::move(options));
  kernel->next_id = kernel->options.first_process_id;
  join_world(*kernel, port);
  return kernel;
}

constinit Shortage shortage_of_probe = Shortage::kNone;

// Takes a process as far as its execve, and tries what the supervisor does with it there.
std::string find_obstacle() {
  if (!arch::is_ported()) return "the supervisor is not ported to this processor";
  watch_for_shortages();
  try {
    const Vdso vdso;
    const Tracee tracee =
        launch({.executable = "probe", .directory = "/", .vdso = vdso.descriptor()});
    const bool reads = !tracee.read_available(tracee.registers().stack_pointer(), 1).empty();
    kill(tracee.id(), SIGKILL);
    Tracee::reap(tracee.id());
    return reads ? "" : "process_vm_readv: Operation not permitted";
  } catch (const std::system_error& error) {
    shortage_of_probe = shortage_behind(error.code().value());
    return error.what();
  }
}

bool prints_stacks_on_quit(const Kernel& kernel, const Process& process) {
  const SignalAction& quit = process.actions[SIGQUIT];
  if (process.status || quit.handler == 0 || is_ignored_explicitly(quit)) return false;
  const std::vector<Thread*> threads = kernel.threads_of(process);
  return !threads.empty() &&
         uses_runtime(threads.front()->tracee.id(), &KnownRuntime::prints_stacks_on_quit);
}

}  // namespace

std::string process_end_of(std::optional<int> status) {
  if (!status) return "";
  return WIFEXITED(*status) ? fmt::format("status {}", WEXITSTATUS(*status))
                            : fmt::format("signal {}", WTERMSIG(*status));
}

std::string describe_status(int status) {
  if (WIFEXITED(status)) return fmt::format("exited with status {}", WEXITSTATUS(status));
  const int number = WTERMSIG(status);
  const ChildDoor door;
  return fmt::format("was killed by signal {} ({})", number, strsignal(number));
}

Guest::Guest(GuestOptions options, Port& port) {
  const ChildDoor door;
  try {
    auto kernel = boot(std::move(options), port);
    start_program(*kernel);
    kernel_ = std::move(kernel);
  } catch (const std::system_error& error) {
    throw ChildFailure(fmt::format("could not be started: {}", error.what()));
  }
}

Guest::Guest(GuestOptions options, Port& port, WithoutProgram /*tag*/) {
  const ChildDoor door;
  try {
    kernel_ = boot(std::move(options), port);
  } catch (const std::system_error& error) {
    throw ChildFailure(fmt::format("could not be started: {}", error.what()));
  }
}

Guest::~Guest() {
  const ChildDoor door;
  try {
    for (const auto& process : kernel_->processes) {
      if (is_ours()) store_pending_writes(*kernel_, *process);
    }
  } catch (const ChildFailure&) {
    // The host has lost the copy of a mapped file, and the programs are ending anyway.
  }
  kernel_.reset();
  release_supervisor();
}

std::shared_ptr<Command> Guest::start(const ChildCommand& line, Port& port, Start how,
                                      CommandPurpose purpose) {
  const ChildDoor door;
  kernel_->port = &port;
  kernel_->synchronize_clock();
  std::erase_if(kernel_->commands, [](const auto& command) { return command->has_ended(); });
  auto command = std::make_shared<Command>(Command{.purpose = purpose});
  const bool is_main = purpose == CommandPurpose::kMain;
  if (is_main) kernel_->sweep();  // frees the id 1
  if (how == Start::kWithTemplate) {
    options().restart_template->start(*kernel_, line, command);
  } else {
    start_command(*kernel_, line, command);
  }
  if (is_main) kernel_->main_process = command->first_process;
  return kernel_->commands.emplace_back(std::move(command));
}

void Guest::send_signal(const Command& command, int number, Receivers receivers) {
  const ChildDoor door;
  siginfo_t info{};
  info.si_signo = number;
  info.si_code = SI_USER;
  for (const auto& process : kernel_->processes) {
    const bool is_meant = receivers == Receivers::kAll || process->id == command.first_process;
    if (is_meant && process->command.get() == &command)
      guest::send_signal(*kernel_, *process, info);
  }
}

void Guest::write_input(std::string_view bytes) {
  // A program that does not read its input gets no more time for that.
  if (kernel_->input->unread().empty()) begin_burst(*kernel_);
  kernel_->input->append(bytes);
}

std::optional<Duration> Guest::run(Port& port, Until until) {
  const ChildDoor door;
  kernel_->port = &port;
  kernel_->stops_at_line = until == Until::kLine;
  std::optional<Duration> wait;
  try {
    wait = run_slice(*kernel_);
    if (kernel_->options.finds_lock_cycles) check_lock_cycles(*kernel_);
  } catch (const Deadlock&) {
    // A stall that still lasts may be the cause, and is reported when it ends.
    for (const auto& thread : kernel_->threads) thread->held_until.reset();
    if (kernel_->instruments != nullptr) kernel_->instruments->stalls().report_ended();
    throw;
  } catch (const CallError&) {
    note_shortage(Shortage::kKilled);  // its memory is out of reach
    throw failure_after(host_shortage());
  } catch (const std::system_error& error) {
    note_host_error(error.code().value());
    throw ChildFailure(fmt::format("could not be supervised ({})", error.what()));
  }
  if (wait != Duration::zero() && kernel_->output->writer_closed) {
    throw ChildFailure(describe_end(kernel_->exit_status), Cause::kExit, "",
                       process_end_of(kernel_->exit_status));
  }
  is_idle_ = !wait;
  if (!wait) return std::nullopt;
  return now() + *wait;
}

Duration Guest::now() const { return kernel_->now() - kernel_->options.uptime_offset; }
void Guest::skip_to(Duration time) { kernel_->advance_clock(std::max(time, now()) - now()); }
uint64_t Guest::calls() const { return kernel_->calls; }

uint64_t Guest::activity() const { return kernel_->calls + kernel_->progress_without_call; }

void Guest::begin_hold(Port& port) {
  kernel_->port = &port;
  kernel_->synchronize_clock();
  kernel_->instruments->functions().held_thread().begin();
}

void Guest::report_hold(Port& port) {
  kernel_->port = &port;
  kernel_->synchronize_clock();
  kernel_->instruments->functions().held_thread().report();
}

void Guest::end_hold() { kernel_->instruments->functions().release_thread(); }

void Guest::watch_for_lock_cycles() { kernel_->options.finds_lock_cycles = true; }
bool Guest::is_stuck() const { return is_idle_ && !may_be_woken(*kernel_); }

std::string Guest::describe_threads() const {
  const ChildDoor door;
  return guest::describe_threads(*kernel_);
}

bool Guest::ask_runtimes_for_stacks() {
  const ChildDoor door;
  siginfo_t info{};
  info.si_signo = SIGQUIT;
  info.si_code = SI_USER;
  bool has_asked = false;
  for (const auto& process : kernel_->processes) {
    if (!prints_stacks_on_quit(*kernel_, *process)) continue;
    guest::send_signal(*kernel_, *process, info);
    has_asked = true;
  }
  return has_asked;
}

std::optional<std::string_view> Guest::peek_line() const { return kernel_->output->first_line(); }

std::optional<std::string> Guest::take_line() {
  const std::optional<std::string_view> line = peek_line();
  if (!line) return std::nullopt;
  std::string text(*line);
  kernel_->output->take(line->data() + line->size() + 1 - unread_output().data());
  return text;
}

std::string_view Guest::unread_output() const { return kernel_->output->unread(); }
std::string Guest::take_errors() { return kernel_->errors->take(Channel::kUnlimited); }
std::string Guest::take_records() { return kernel_->records->take(Channel::kUnlimited); }
void Guest::reseed(Port& port) { kernel_->entropy = port.random_bits(); }

void Guest::move_to(GuestOptions options, Port& port) {
  const ChildDoor door;
  for (const auto& thread : kernel_->threads) thread->logged.reset();
  kernel_->options = std::move(options);
  join_world(*kernel_, port);
}

std::vector<pid_t> Guest::freeze() {
  const ChildDoor door;
  std::vector<pid_t> frozen;
  for (const auto& process : kernel_->processes) {
    if (process->status) continue;
    for (Thread* thread : kernel_->threads_of(*process)) {
      process->breakpoints->remove(thread->tracee, 0, UINT64_MAX, Breakpoints::Reason::kReplaced);
      thread->tracee.detach_stopped(process->host_id);
    }
    const bool ran_last = kernel_->current != nullptr && &kernel_->current->process == &*process;
    frozen.insert(ran_last ? frozen.begin() : frozen.end(), process->host_id);
  }
  release_supervisor();
  return frozen;
}

const GuestOptions& Guest::options() const { return kernel_->options; }

bool Guest::is_ours() const {
  const ChildDoor door;
  return getpid() == kernel_->supervisor;
}

void release_supervisor() {
  const ChildDoor door;
  unpin_supervisor();
  lift_traps();
}

Shortage shortage_behind_obstacle() { return shortage_of_probe; }

const Support& support() {
  const ChildDoor door;
  static const Support found = [] {
    // A run that can do without the supervisor is not spoilt by what the probe has met.
    const Shortage before = host_shortage();
    Support probed{.obstacle = find_obstacle(), .fixes_addresses = can_fix_addresses()};
    forget_shortage();
    note_shortage(before);
    return probed;
  }();
  return found;
}

}  // namespace seedbed::guest
