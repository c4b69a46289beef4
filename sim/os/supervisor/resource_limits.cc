#include "sim/os/supervisor/resource_limits.h"

#include <fmt/format.h>

#include <set>

#include "sim/os/process/process_tree.h"
#include "sim/os/supervisor/code/places.h"
#include "sim/os/supervisor/work/untimed_work.h"

namespace seedbed::guest {
namespace {

// The supervisor's work for a step counts at this fixed rate. Its own processor time would include
// its ticks, of which there are more while the program waits for a processor.
constexpr std::chrono::microseconds kSupervisorTimePerStep{5};
// A loop reads the clock if it does so at least once in this many steps.
constexpr uint64_t kStepsOfTimedRound = 16;
// A process counts as part of that loop if it has used at least 1/16 of the loop's processor time.
constexpr int kSharesOfBurst = 16;

int start_factor(const Kernel& kernel) {
  const bool is_starting = kernel.first_process != 0 && kernel.output->bytes_written() == 0;
  return is_starting ? ChildLimits::kStartFactor : 1;
}

std::chrono::nanoseconds processor_time_of_program(const Kernel& kernel) {
  std::chrono::nanoseconds sum = kernel.time_of_ended;
  for (const auto& process : kernel.processes) {
    if (!process->status) sum += processor_time_of(process->host_id);
  }
  return sum + static_cast<int64_t>(kernel.burst_steps) * kSupervisorTimePerStep;
}

void check_memory(Kernel& kernel) {
  std::set<pid_t> processes;
  for (const auto& process : kernel.processes) {
    if (!process->status && process->address_space == process->id)
      processes.insert(process->host_id);
  }
  kernel.memory_limit.check(processes, kernel.options.limits.memory_bytes);
}

}  // namespace

std::chrono::milliseconds step_limit(const Kernel& kernel) {
  return kernel.options.limits.step * start_factor(kernel);
}

std::string describe_thread(const Thread& thread) {
  return fmt::format(
      "thread {} ({}) at {}", thread.id, thread.name,
      describe_place(thread.process.host_id, thread.tracee.registers().instruction_pointer()));
}

void fail_as_hung(const Kernel& kernel, const Thread& thread, const char* how) {
  throw ChildFailure(fmt::format("hung for {} ms of processor time ({}: {})",
                                 step_limit(kernel).count(), how, describe_thread(thread)),
                     Cause::kHang);
}

void fail_as_untimed(const Kernel& kernel, const Thread& thread) {
  throw UntimedWork(fmt::format(
      "used {} ms of processor time in a loop that reads the clock ({}). The loop may wait for its "
      "own work to show on the clock, but Seedbed does not measure how long work takes",
      step_limit(kernel).count(), describe_thread(thread)));
}

void check_output(const Kernel& kernel) {
  const size_t limit = kernel.options.limits.output_bytes;
  const uint64_t printed = kernel.bytes_printed();
  size_t unread = kernel.output->unread().size();
  for (const auto& command : kernel.commands)
    unread += command->output->unread().size() + command->errors->unread().size();
  if (printed - kernel.printed_before_burst > limit || unread > limit)
    throw ChildFailure(fmt::format("printed more than {} MiB at once", limit >> 20), Cause::kFlood);
}

bool sample_usage(Kernel& kernel) {
  if (kernel.memory_limit.is_due()) check_memory(kernel);
  if (!kernel.burst_clock.is_due()) return false;
  kernel.burst_clock.add({.processor_time = processor_time_of_program(kernel)});
  check_real_time(kernel.burst_clock, kernel.options.limits.real_step * start_factor(kernel));
  return true;
}

void check_burst(const Kernel& kernel, const Thread& last) {
  const Duration used = kernel.burst_clock.used();
  if (used <= step_limit(kernel) || last.state == Thread::State::kFinished) return;
  const bool reads_clock =
      last.step_of_reading && last.steps - *last.step_of_reading < kStepsOfTimedRound;
  // The loader of each new program reads the clock too, but that is no part of the loop.
  const bool has_looped = processor_time_of(last.process.host_id) >= used / kSharesOfBurst;
  if (reads_clock && has_looped && kernel.now() - kernel.burst_began < used)
    fail_as_untimed(kernel, last);
  fail_as_hung(kernel, last, "a loop that never waits");
}

}  // namespace seedbed::guest
