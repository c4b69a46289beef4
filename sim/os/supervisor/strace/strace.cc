#include "sim/os/supervisor/strace/strace.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>

#include "sim/core/guard.h"
#include "sim/os/supervisor/kernel.h"
#include "sim/os/supervisor/strace/call_text.h"

namespace seedbed::guest {
namespace {

// The supervisor's ticks interrupt a write to a full pipe, after which stdio would drop text.
void write_despite_ticks(std::string_view text) {
  const ChildDoor door;
  while (!text.empty()) {
    const ssize_t written = ::write(STDERR_FILENO, text.data(), text.size());
    if (written < 0 && errno != EINTR) return;
    if (written > 0) text.remove_prefix(written);
  }
}

}  // namespace

void Strace::begin_call(const Kernel& kernel, Thread& thread) {
  refusal_.clear();
  // A program without a log is no part of the run: it builds an image, or prepares for reuse.
  if (clock_ && kernel.options.name == node_ && kernel.options.log != nullptr)
    thread.shown_call = call_text_at_entry(thread.tracee);
}

void Strace::suspend_call(const Kernel& kernel, const Thread& thread) {
  if (thread.shown_call.empty()) return;
  const bool waits = thread.state == Thread::State::kWaiting;
  print(kernel, thread, thread.shown_call + (waits ? " <waits>" : ") = ?"));
}

void Strace::end_call(const Kernel& kernel, Thread& thread, int64_t result) {
  const std::string entry = std::exchange(thread.shown_call, {});
  if (entry.empty() || kernel.options.log == nullptr) return refusal_.clear();
  if (thread.state == Thread::State::kFinished) return print(kernel, thread, entry + ") = ?");
  const char* const lead = thread.state == Thread::State::kWaiting ? "<resumed> " : "";
  const std::string rest =
      result == kRestartCall ? " <restarts>" : call_text_at_exit(thread.tracee, result);
  print(kernel, thread, lead + entry + rest);
}

void Strace::print(const Kernel& kernel, const Thread& thread, const std::string& text) {
  // Programs run ahead of their node's clock while they compute.
  const Duration ahead =
      kernel.now() - kernel.options.uptime_offset - kernel.port->monotonic_time();
  const int64_t microseconds = (clock_() + ahead) / std::chrono::microseconds(1);
  const std::string mark =
      refusal_.empty() ? "" : fmt::format("  <refused by Seedbed: {}>", escape_bytes(refusal_));
  write_despite_ticks(fmt::format("{:3}.{:06} {} [{}] {}{}\n", microseconds / 1'000'000,
                                  microseconds % 1'000'000, node_, thread.id, text, mark));
  refusal_.clear();
  has_printed_ = true;
}

}  // namespace seedbed::guest
