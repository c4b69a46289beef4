#include "sim/os/supervisor/stalls/function_survey.h"

#include <algorithm>
#include <utility>

#include "sim/os/supervisor/stalls/breakpoints.h"
#include "sim/os/supervisor/stalls/function_port.h"
#include "sim/os/supervisor/stalls/interpreters.h"

namespace seedbed::guest {
namespace {

// A trap costs about as much as a system call, and a call of Python has about three.
constexpr int64_t kTrapsOfPeriod = 2000;
constexpr Duration kPeriodOfTraps = std::chrono::seconds(1);
constexpr int64_t kMaxPeriodsOfTraps = 20;

}  // namespace

FunctionSurvey::FunctionSurvey(Kernel& kernel)
    : kernel_(kernel), begin_(kernel.now()), has_restarted_(kernel.calls == 0) {}

void FunctionSurvey::note(const std::string& function, uint32_t remoteness) {
  if (has_restarted_) ++remoteness;
  const auto [entry, is_new] = seen_.try_emplace(function, remoteness);
  if (!is_new && entry->second <= remoteness) return;
  entry->second = remoteness;
  kernel_.port->function_port()->note_seen(function, remoteness);
}

std::set<uint32_t> FunctionSurvey::unseen_entries_in(const OwnFunctions& functions) const {
  std::set<uint32_t> entries;
  for (const OwnFunction& function : functions.all) {
    if (!seen_.contains(function.name)) entries.insert(entries.end(), function.site);
  }
  return entries;
}

// A thread that is held between two of its locks or atomic operations has the same effect anywhere
// in between. The functions that have such operations stand for those that have none.
void FunctionSurvey::note_entry(const OwnFunction& function) {
  note(function.name, (function.is_in_library ? 1 : 0) + (function.synchronizes ? 0 : 1));
}

void FunctionSurvey::note_call(const Thread& thread, const std::string& function) {
  if (thread.process.breakpoints->script != nullptr) return;
  const auto [known, is_new] =
      has_only_calls_.try_emplace({thread.process.id, thread.process.executable});
  // A JVM or a CPython has no ScriptFunctions before it is loaded, and no threads.
  if (is_new) known->second = runs_interpreter(thread) && !has_restarted_;
  if (known->second) note(function, 0);
}

void FunctionSurvey::look_at_all(const Thread& thread, ScriptProcess& process) {
  const bool is_first = process.read == nullptr;
  process.read = thread.process.breakpoints->script;
  const std::vector<ScriptFunction>& functions = process.read->all();
  const std::vector<uint64_t> counts = process.read->call_counts(thread.tracee);
  const bool has_counts = std::ranges::any_of(counts, [](uint64_t count) { return count != 0; });
  for (size_t i = 0; i < functions.size(); ++i) {
    const ScriptFunction& function = functions[i];
    if (!has_counts) {
      // Following may miss a rare function, and the program's own ones are few.
      if (!function.is_in_library) note(function.name, 2);
    } else if (std::exchange(process.counts[function.address], counts[i]) != counts[i] &&
               !is_first) {
      note(function.name, 0);
    }
  }
}

std::vector<Watchpoint> FunctionSurvey::follow(const Thread& thread) {
  const std::shared_ptr<const ScriptFunctions>& script = thread.process.breakpoints->script;
  if (ScriptProcess& process = scripts_[thread.process.id]; process.read != script)
    look_at_all(thread, process);
  const int64_t periods = std::min((kernel_.now() - begin_) / kPeriodOfTraps, kMaxPeriodsOfTraps);
  if (traps_ >= (2 + periods) * kTrapsOfPeriod) return {};
  ScriptFunctions::Position position = script->position_of(thread.tracee);
  if (position.function != nullptr)
    note(position.function->name, position.function->is_in_library ? 1 : 0);
  if (!position.watched.empty()) ++traps_;
  return std::move(position.watched);
}

}  // namespace seedbed::guest
