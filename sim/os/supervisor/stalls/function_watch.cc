// Invariants:
// 1. Until a thread is held, watching changes nothing that the program or the world can see.
// 2. What is watched changes only at the first stretch of a process in a slice, or when it loads
//    code. So a replay that awaits a function from that slice on meets the same entry.
// 3. Nothing is awaited while a thread is held.
#include "sim/os/supervisor/stalls/function_watch.h"

#include <algorithm>
#include <utility>

#include "sim/core/check.h"
#include "sim/os/supervisor/code/own_functions.h"
#include "sim/os/supervisor/frames/hotspot.h"
#include "sim/os/supervisor/stalls/function_port.h"

namespace seedbed::guest {
namespace {

// A function that a process lacks may be loaded later, or belong to another program.
constexpr Duration kFirstPauseOfReading = std::chrono::milliseconds(250);
constexpr int kMaxDoublingsOfReading = 6;

}  // namespace

void FunctionWatch::begin_slice() {
  ends_slice_ = false;
  FunctionPort* const port = kernel_.port->function_port();
  if (port == nullptr) return;
  if (port->is_surveying() != survey_.has_value()) {
    survey_.reset();
    if (port->is_surveying()) survey_.emplace(kernel_);
    ++round_;
  }
  const std::vector<std::string_view> awaited =
      held_ ? std::vector<std::string_view>() : port->awaited();
  if (std::ranges::equal(awaited, awaited_)) return;
  awaited_.assign(awaited.begin(), awaited.end());
  ++round_;
}

bool FunctionWatch::watches(const Thread& thread) const {
  const Command* const command = thread.process.command.get();
  return (survey_ || !awaited_.empty()) && command != nullptr &&
         command->purpose == CommandPurpose::kMain;
}

bool FunctionWatch::is_awaited(std::string_view function) const {
  return !held_ && std::ranges::count(awaited_, function) > 0;
}

std::set<uint32_t> FunctionWatch::awaited_entries_in(const OwnFunctions& functions) const {
  std::set<uint32_t> entries =
      survey_ ? survey_->unseen_entries_in(functions) : std::set<uint32_t>();
  for (const std::string& name : awaited_) {
    for (const OwnFunction* function : functions.named(name)) entries.insert(function->site);
  }
  return entries;
}

void FunctionWatch::read_script_if_due(const Thread& thread) const {
  Breakpoints& process = *thread.process.breakpoints;
  const Duration now = kernel_.port->monotonic_time();
  if (now < process.next_reading_of_script) return;
  const auto is_known = [&](const std::string& name) {
    return process.script != nullptr && !process.script->named(name).empty();
  };
  if (!survey_ && std::ranges::all_of(awaited_, is_known)) return;
  const int doublings = std::min(process.readings_of_script++, kMaxDoublingsOfReading);
  process.next_reading_of_script = now + kFirstPauseOfReading * (1 << doublings);
  if (process.jvm == nullptr) process.jvm = HotSpotLayout::of(thread.tracee);
  process.script = process.jvm != nullptr ? java_functions_of(thread.tracee, process.jvm)
                                          : python_functions_of(thread.tracee);
}

std::vector<Watchpoint> FunctionWatch::watchpoints_for(const Thread& thread) {
  watched_functions_.clear();
  if (held_) return held_->watchpoints_for(thread);
  if (!watches(thread)) return {};
  Breakpoints& process = *thread.process.breakpoints;
  process.set_entries(thread.tracee, round_,
                      [this](const OwnFunctions& all) { return awaited_entries_in(all); });
  read_script_if_due(thread);
  if (process.script == nullptr) return {};
  if (awaited_.empty()) return survey_->follow(thread);
  std::vector<Watchpoint> points;
  for (const std::string& name : awaited_) {
    for (const ScriptFunction& function : process.script->named(name)) {
      if (points.size() == arch::kDebugRegisters) return points;
      points.push_back(process.script->watchpoint_of(thread.tracee, function));
      watched_functions_.push_back(&function);
    }
  }
  return points;
}

bool FunctionWatch::before_stretch(Thread& thread) {
  const std::vector<Watchpoint> points = watchpoints_for(thread);
  watched_thread_ = points.empty() ? 0 : thread.id;
  if (!points.empty()) registers_.watch(thread, points);
  return !points.empty();
}

void FunctionWatch::note_step(const Thread& thread) {
  if (held_) held_->note_step(thread);
}

bool FunctionWatch::enter(Thread& thread, const std::string& function, HeldThread::Stop stop) {
  if (!is_awaited(function) || !kernel_.port->function_port()->enter(function)) return false;
  held_.emplace(kernel_, thread, function, stop);
  ends_slice_ = true;
  return true;
}

bool FunctionWatch::at_entry(Thread& thread, const Breakpoints::Hit& hit) {
  const OwnFunction* const function =
      code::find_range(hit.module->functions->all, hit.code->offset);
  CHECK(function != nullptr);
  if (survey_) survey_->note_entry(*function);
  const bool is_held = enter(thread, function->name, {});
  const bool awaits_later_entry =
      is_awaited(function->name) &&
      std::ranges::count(kernel_.port->function_port()->awaited(), function->name) > 0;
  if (!awaits_later_entry) thread.process.breakpoints->forget_entry(hit);
  return is_held;
}

bool FunctionWatch::at_call(Thread& thread, std::string_view call) {
  if (!watches(thread) || is_housekeeping(call)) return false;
  const std::string function = "the system call " + std::string(call);
  if (survey_) survey_->note_call(thread, function);
  return enter(thread, function, {});
}

bool FunctionWatch::at_trap(Thread& thread) {
  if (thread.id != watched_thread_) return false;
  const ScriptFunctions* const script = thread.process.breakpoints->script.get();
  if (held_) {
    registers_.watch(thread, held_->at_trap(thread));
  } else if (watched_functions_.empty()) {
    registers_.watch(thread, survey_->follow(thread));
  }
  for (const ScriptFunction* function : watched_functions_) {
    const ScriptFunctions::Entry entry = script->entry_into(thread.tracee, *function);
    if (entry != ScriptFunctions::Entry::kNone &&
        enter(thread, function->name,
              {.has_stack = entry == ScriptFunctions::Entry::kWithStack,
               .has_global_lock = script->has_global_lock()}))
      break;
  }
  return true;
}

HeldThread& FunctionWatch::held_thread() {
  CHECK(held_.has_value());
  return *held_;
}

void FunctionWatch::release_thread() {
  held_thread().release();
  held_.reset();
}

}  // namespace seedbed::guest
