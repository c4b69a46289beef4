#include "sim/os/supervisor/stalls/test_gate.h"

#include <linux/futex.h>
#include <sys/socket.h>

#include <algorithm>

#include "sim/core/check.h"
#include "sim/core/guard.h"
#include "sim/os/supervisor/call.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/stalls/instruments.h"

namespace seedbed::guest {
namespace {

constexpr size_t kMaxTestReportBytes = size_t{256} << 20;
constexpr std::string_view kCallsOfTimers[] = {
    "alarm",    "clock_nanosleep", "epoll_pwait", "epoll_wait",   "futex",         "nanosleep",
    "pselect6", "select",          "setitimer",   "timer_create", "timerfd_create"};
constexpr std::string_view kCallsOfSockets[] = {"listen", "sendmsg", "sendto", "socketpair"};

}  // namespace

TestGate::TestGate(Options options) : kernel_(newest_kernel()), has_plugin_(options.has_plugin) {
  CHECK(kernel_.test_gate == nullptr);
  kernel_.test_gate = this;
  kernel_.options.published.merge(options.files);
}

void TestGate::prepare_stalls() const {
  const ChildDoor door;
  const Thread* const thread = kernel_.find_thread(thread_);
  if (kernel_.instruments != nullptr && thread != nullptr)
    kernel_.instruments->fill_caches(*thread);
}

void TestGate::open(std::string test) {
  CHECK(is_waiting());
  test_ = std::move(test);
}

void TestGate::before_call(const Call& call) {
  if (!is_test_running() || (has_plugin_ && call.thread.id != thread_)) return;
  activity_.children =
      std::max(activity_.children, has_plugin_ ? call.thread.children - children_of_start_
                                               : static_cast<uint32_t>(kernel_.threads.size() - 1));
  const std::string_view name = arch::call_name(call.raw.number);
  // Runners join their own threads, and the C library wakes waiters that need not exist.
  if (name == "futex" &&
      ((call[1] & FUTEX_CMD_MASK) != FUTEX_WAIT_BITSET || call[3] == 0 || !has_plugin_))
    return;
  activity_.has_timers |= std::ranges::count(kCallsOfTimers, name) > 0;
  // A Unix socket counts only once it is used: the C library makes one to try the cache nscd
  // whenever it looks up a user.
  activity_.has_sockets |=
      std::ranges::count(kCallsOfSockets, name) > 0 || (name == "socket" && call[0] != AF_UNIX);
}

std::optional<Location> TestGate::file_at(const Call& call, const std::string& path) {
  if (path == kReportFile || path == kResultsFile) {
    std::string& text = path == kReportFile ? report_ : results_;
    return Location{.mode = S_IFREG | 0666, .on_write = [&text](std::string_view bytes) {
                      if (text.size() + bytes.size() > kMaxTestReportBytes) throw CallError{EFBIG};
                      text += bytes;
                    }};
  }
  if (path != kChoiceFile || !has_plugin_) return std::nullopt;
  if (thread_ == 0) {
    thread_ = call.thread.id;
    children_of_start_ = call.thread.children;
  }
  return test_ ? Location{.mode = S_IFREG | 0444, .text = *test_} : Location();
}

}  // namespace seedbed::guest
