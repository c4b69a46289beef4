#include "sim/os/supervisor/kernel.h"

#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "sim/core/guard.h"
#include "sim/core/hash.h"
#include "sim/os/supervisor/calls/futex.h"
#include "sim/os/supervisor/calls/io_workers.h"
#include "sim/os/supervisor/net/stack.h"
#include "sim/os/supervisor/signals.h"
#include "sim/os/supervisor/snapshot/restart_template.h"
#include "sim/os/supervisor/trace/host_memory.h"

namespace seedbed::guest {
namespace {

// Never destroyed, because a static cache may hold a Kernel.
std::vector<Kernel*>& all_kernels() {
  static auto* const kernels = new std::vector<Kernel*>;
  return *kernels;
}

// The kernel reports the end of a leader only after those of the other threads.
void kill_on_host(const Process& process, const std::vector<Thread*>& threads) {
  kill(process.host_id, SIGKILL);
  for (const Thread* thread : threads) {
    if (thread->tracee.id() != process.host_id) Tracee::reap(thread->tracee.id());
  }
  Tracee::reap(process.host_id);
}

void notify_parent(Kernel& kernel, Process& child) {
  Process* const parent = kernel.find_process(child.parent);
  if (parent == nullptr || child.exit_signal == 0) return;
  const SignalAction& action = parent->actions[SIGCHLD];
  if (is_ignored_explicitly(action) || (action.flags & SA_NOCLDWAIT) != 0)
    child.parent = kernel.outside_parent();
  siginfo_t info = signal_of_child(child, *child.status);
  info.si_signo = child.exit_signal;
  send_signal(kernel, *parent, info);
}

// The process that inherits the children of `ended`.
int reaper_after(const Kernel& kernel, const Process& ended) {
  const Process* ancestor = kernel.find_process(ended.parent);
  while (ancestor != nullptr && (ancestor->status || !ancestor->is_subreaper))
    ancestor = kernel.find_process(ancestor->parent);
  if (ancestor == nullptr) ancestor = kernel.find_process(kInitProcess);
  return ancestor == nullptr || ancestor->status ? kernel.outside_parent() : ancestor->id;
}

void hand_over_children(Kernel& kernel, const Process& ended) {
  for (const auto& child : kernel.processes) {
    if (child->parent != ended.id) continue;
    child->parent = child->parent_thread = reaper_after(kernel, ended);
    child->exit_signal = SIGCHLD;
    if (child->status) notify_parent(kernel, *child);
    send_signal(kernel, *child, signal_from(ended, child->parent_death_signal, SI_USER));
  }
}

}  // namespace

ResourceLimits default_resource_limits() {
  ResourceLimits limits;
  limits.fill({RLIM_INFINITY, RLIM_INFINITY});
  limits[RLIMIT_STACK] = {8 << 20, 8 << 20};
  limits[RLIMIT_NOFILE] = {1 << 14, 1 << 14};
  limits[RLIMIT_CORE] = {0, 0};
  return limits;
}

Kernel::Kernel(GuestOptions guest_options)
    : options(std::move(guest_options)),
      vdso(options.restart_template ? Vdso(options.restart_template->vdso_descriptor()) : Vdso()),
      supervisor(getpid()) {
  all_kernels().push_back(this);
}

Kernel::~Kernel() {
  std::erase(all_kernels(), this);
  if (getpid() == supervisor) kill_processes();
}

std::vector<Kernel*> own_kernels() {
  std::vector<Kernel*> own = all_kernels();
  std::erase_if(own, [](const Kernel* kernel) { return kernel->supervisor != getpid(); });
  return own;
}

void Kernel::kill_processes() const {
  for (const auto& process : processes) {
    if (!process->status) kill_on_host(*process, threads_of(*process));
  }
}

Duration Kernel::now(ClockKind clock) const {
  const ClockPage& page = vdso.clock();
  return page.monotonic + (clock == ClockKind::kWall ? page.wall_offset : Duration::zero());
}

Duration Kernel::read_clock(ClockKind clock) {
  vdso.clock().pay_for_reading();
  return now(clock);
}

void Kernel::synchronize_clock() {
  ClockPage& page = vdso.clock();
  const Duration monotonic = options.uptime_offset + port->monotonic_time();
  page.monotonic = std::max(page.monotonic, monotonic);
  page.wall_offset = options.wall_time_at_start + port->wall_time() - monotonic;
  if (options.network != nullptr) options.network->set_time(monotonic - options.uptime_offset);
}

std::shared_ptr<Timer> Kernel::add_timer(std::function<void(uint64_t expirations)> expire) {
  std::erase_if(timers, [](const auto& timer) { return timer.expired(); });
  auto timer = std::make_shared<Timer>(Timer{.expire = std::move(expire)});
  timers.push_back(timer);
  return timer;
}

// SplitMix64.
uint64_t Kernel::random_bits() { return scramble(entropy += 0x9e3779b97f4a7c15); }

std::string Kernel::random_bytes(size_t size) {
  std::string bytes(size, '\0');
  for (size_t at = 0; at < size; at += sizeof(uint64_t)) {
    const uint64_t bits = random_bits();
    std::memcpy(&bytes[at], &bits, std::min(sizeof(bits), size - at));
  }
  return bytes;
}

Process* Kernel::find_process(int id) const {
  for (const auto& process : processes) {
    if (process->id == id) return process.get();
  }
  return nullptr;
}

Thread* Kernel::find_thread(int id) const {
  for (const auto& thread : threads) {
    if (thread->id == id && thread->state != Thread::State::kFinished) return thread.get();
  }
  return nullptr;
}

std::vector<Thread*> Kernel::threads_of(const Process& process) const {
  std::vector<Thread*> found;
  for (const auto& thread : threads) {
    if (&thread->process == &process && thread->state != Thread::State::kFinished)
      found.push_back(thread.get());
  }
  return found;
}

Thread* Kernel::sibling_of(const Thread& thread) const {
  for (const auto& other : threads) {
    if (other.get() != &thread && &other->process == &thread.process &&
        other->state != Thread::State::kFinished)
      return other.get();
  }
  return nullptr;
}

Thread& Kernel::add_thread(Process& process, int id, pid_t host_id) {
  Thread& thread = *threads.emplace_back(std::make_unique<Thread>(process, id, host_id));
  thread.ticket = ++next_ticket;
  index.update(thread);
  return thread;
}

void Kernel::finish_thread(Thread& thread) {
  thread.state = Thread::State::kFinished;
  index.update(thread);
  needs_sweep = true;
}

void Kernel::finish_call(Thread& thread, int64_t result) {
  log_call(thread, result);
  if (thread.state == Thread::State::kFinished) return;
  if (thread.state == Thread::State::kWaiting) thread.ticket = ++next_ticket;
  thread.state = Thread::State::kReady;
  thread.futex.reset();
  thread.wait = {};
  index.update(thread);
  if (result != kRestartCall) return thread.tracee.finish_call(result);
  thread.tracee.change_registers().repeat_call(thread.tracee.registers().call());
}

void Kernel::end_process(Process& process, int status) {
  if (process.status) return;
  judge_end_of_process(process.host_id, status, process.was_refused_reservation);
  const std::vector<Thread*> own_threads = threads_of(process);
  time_of_ended += processor_time_of(process.host_id);
  for (const Thread* thread : own_threads) {
    release_robust_futexes(*this, *thread);
    if (thread->id == process.id) process.name = thread->name;
  }
  store_pending_writes(*this, process);
  process.io_contexts.clear();
  kill_on_host(process, own_threads);
  for (Thread* thread : own_threads) finish_thread(*thread);
  process.status = status;
  ++progress_without_call;
  process.descriptors.close_all();
  process.segments.clear();
  process.alarm.reset();
  process.timers.clear();
  needs_sweep = true;
  if (process.id == first_process) exit_status = status;
  if (process.id == process.command->first_process) process.command->status = status;
  process.command->last_status = status;
  --process.command->processes;
  hand_over_children(*this, process);
  notify_parent(*this, process);
}

void Kernel::sweep() {
  if (!std::exchange(needs_sweep, false)) return;
  if (current != nullptr && current->state == Thread::State::kFinished) current = nullptr;
  std::erase_if(threads, [](const auto& one) { return one->state == Thread::State::kFinished; });
  std::erase_if(processes,
                [this](const auto& one) { return one->status && one->parent == outside_parent(); });
}

Kernel& newest_kernel() {
  const ChildDoor door;
  return *own_kernels().back();
}

}  // namespace seedbed::guest
