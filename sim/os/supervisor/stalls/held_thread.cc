#include "sim/os/supervisor/stalls/held_thread.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/join.h"
#include "sim/os/supervisor/code/call_stack.h"
#include "sim/os/supervisor/code/own_functions.h"
#include "sim/os/supervisor/stalls/interpreters.h"
#include "sim/os/supervisor/stalls/stalls.h"

namespace seedbed::guest {
namespace {

constexpr Duration kUntilReleased = std::chrono::hours(48);
// A thread asks for the GIL after it has waited for 5 ms.
constexpr Duration kTimeToAskForGil = std::chrono::milliseconds(6);
constexpr size_t kMaxNotedCalls = 48;
constexpr size_t kMaxActivities = 6;
constexpr size_t kFramesSearchedForActivity = 24;

// The innermost function of the program's own; empty if there is none.
std::string own_function_of(const Kernel& kernel, const Thread& thread) {
  const std::vector<Frame> native = call_stack_of(thread.tracee, kFramesSearchedForActivity);
  if (const std::vector<ScriptFrame> script = script_frames_of(thread, native); !script.empty())
    return script.front().function;
  for (const Frame& frame : native) {
    const auto functions =
        frame.path.empty() ? nullptr : own_functions_in(frame.path, kernel.known_path(frame.path));
    if (functions == nullptr) continue;
    if (const OwnFunction* const function = code::find_range(functions->all, frame.offset))
      return function->name;
  }
  return "";
}

}  // namespace

HeldThread::HeldThread(Kernel& kernel, Thread& thread, const std::string& function, Stop stop)
    : kernel_(kernel),
      thread_(thread.id),
      process_(thread.process.id),
      lock_(stop.has_global_lock ? Lock::kHeld : Lock::kNone),
      name_(fmt::format("thread {} ({})", thread.lineage, thread.name)),
      function_(function),
      place_(stop.has_stack ? place_of_stall(kernel, thread).text : "") {
  kernel.hold(thread, kernel.now() + kUntilReleased);
}

// The thread may have been killed, or may be on its way to drop the GIL.
void HeldThread::hold_until(Duration time) const {
  Thread* const thread = kernel_.find_thread(thread_);
  if (thread != nullptr && thread->held_until) thread->held_until = time;
}

void HeldThread::note_step(const Thread& thread) {
  if (thread.id == thread_ || thread.process.command->purpose != CommandPurpose::kMain) return;
  have_others_run_ = true;
  if (lock_ == Lock::kHeld && thread.process.id == process_) {
    lock_ = Lock::kWanted;
    hold_until(kernel_.now() + kTimeToAskForGil);
  }
  if (thread.state == Thread::State::kAtCall) note_call(thread);
}

void HeldThread::note_call(const Thread& thread) {
  const std::string_view call = arch::call_name(thread.tracee.registers().call().number);
  if (is_housekeeping(call) || ++noted_calls_ > kMaxNotedCalls) return;
  const std::string function = own_function_of(kernel_, thread);
  auto activity = std::ranges::find(activities_, function, &Activity::function);
  if (activity == activities_.end()) activity = activities_.insert(activity, {function, {}});
  if (std::ranges::count(activity->calls, call) == 0) activity->calls.push_back(call);
}

std::vector<Watchpoint> HeldThread::watchpoints_for(const Thread& thread) const {
  if (thread.id != thread_ || lock_ == Lock::kNone) return {};
  return watchpoints_of_gil(thread, lock_ == Lock::kDropped);
}

std::vector<Watchpoint> HeldThread::at_trap(Thread& thread) {
  lock_ = lock_ == Lock::kDropped ? Lock::kNone : Lock::kDropped;
  if (lock_ == Lock::kNone) kernel_.hold(thread, kernel_.now() + kUntilReleased);
  return watchpoints_for(thread);
}

std::string HeldThread::activities() const {
  if (!have_others_run_) return "no other thread ran";
  std::vector<std::string> texts;
  for (const auto& [function, calls] : activities_) {
    if (texts.size() == kMaxActivities) break;
    texts.push_back(join_with(calls, ", ") + (function.empty() ? "" : " in " + function));
  }
  if (texts.empty()) return "other threads ran, without input or output";
  return "other threads called " + join_with(texts, "; ") +
         (activities_.size() > texts.size() || noted_calls_ > kMaxNotedCalls ? "; and more" : "");
}

void HeldThread::report() const {
  const Duration length = kernel_.now() - begin_;
  const int64_t milliseconds = length / std::chrono::milliseconds(1);
  std::string sentence = milliseconds == 0 && !have_others_run_
                             ? fmt::format("{} entered {}", name_, function_)
                             : fmt::format("{} was held for {} ms as it entered {}; meanwhile {}",
                                           name_, milliseconds, function_, activities());
  if (!place_.empty()) sentence += ". It was in " + place_;
  kernel_.port->report_stall(length, sentence, /*is_users=*/false);
}

}  // namespace seedbed::guest
