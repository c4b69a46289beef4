#include "sim/os/supervisor/calls/table.h"

#include <algorithm>

#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/os/process/host/program_inputs.h"
#include "sim/os/supervisor/signals.h"
#include "sim/os/supervisor/stalls/test_gate.h"
#include "sim/os/supervisor/strace/strace.h"

namespace seedbed::guest {
namespace {

using Handle = Outcome (*)(const Call& call);

std::vector<Handle> handlers_by_number(const std::vector<Family>& families) {
  std::vector<Handle> handlers;
  for (const Family& family : families) {
    for (const Handler& handler : family) {
      const int64_t number = arch::call_number(handler.name);
      handlers.resize(std::max<size_t>(handlers.size(), number + 1));
      CHECK(handlers[number] == nullptr);
      handlers[number] = handler.handle;
    }
  }
  return handlers;
}

// Null if the supervisor lacks the call.
Handle handler_of(const Call& call) {
  static const std::vector<Handle> common = handlers_by_number(common_families());
  const auto number = static_cast<uint64_t>(call.raw.number);
  return number < common.size() ? common[number] : nullptr;
}

}  // namespace

std::vector<Family> common_families() {
  return {
      attribute_calls(),      clock_calls(),         descriptor_calls(), directory_calls(),
      entropy_calls(),        epoll_calls(),         exec_calls(),       extended_attribute_calls(),
      file_calls(),           futex_calls(),         io_calls(),         lock_calls(),
      machine_calls(),        mapping_calls(),       metadata_calls(),   name_calls(),
      pipe_calls(),           poll_calls(),          prctl_calls(),      process_calls(),
      scheduling_calls(),     shared_memory_calls(), signal_calls(),     socket_calls(),
      socket_io_calls(),      socket_option_calls(), splice_calls(),     sync_calls(),
      timer_calls(),          user_calls(),          wait_calls(),       watch_calls(),
      asynchronous_io_calls()};
}

void Kernel::log_call(Thread& thread, int64_t result) {
  if (Strace* const strace = ProgramScope::inputs().strace) strace->end_call(*this, thread, result);
  if (!thread.logged) return;
  thread.logged->received = mix(thread.logged->received, static_cast<uint64_t>(result));
  options.log->add(*std::exchange(thread.logged, std::nullopt));
}

void handle_call(Kernel& kernel, Thread& thread) {
  const Registers& registers = thread.tracee.registers();
  Call call(kernel, thread, registers.call());
  call.handler = handler_of(call);
  if (kernel.observer != nullptr) kernel.observer->before_call(call);
  if (kernel.test_gate != nullptr) kernel.test_gate->before_call(call);
  ++kernel.calls;
  if (kernel.options.log != nullptr) {
    thread.logged = {.time = kernel.now() - kernel.options.uptime_offset,
                     .place = registers.instruction_pointer(),
                     .node = kernel.logged_name,
                     .thread = thread.id,
                     .call = static_cast<int32_t>(call.raw.number)};
  }
  Strace* const strace = ProgramScope::inputs().strace;
  if (strace != nullptr) strace->begin_call(kernel, thread);
  if (const Outcome result = call.dispatch()) {
    kernel.finish_call(thread, *result);
    deliver_signal(kernel, thread);  // the thread may have sent one to itself
  } else if (strace != nullptr) {
    strace->suspend_call(kernel, thread);
  }
}

}  // namespace seedbed::guest
