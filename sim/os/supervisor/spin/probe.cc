#include "sim/os/supervisor/spin/probe.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/os/supervisor/code/next_instruction.h"
#include "sim/os/supervisor/trace/vdso.h"
#include "sim/os/supervisor/trace/watchpoints.h"

namespace seedbed::guest {
namespace {

constexpr size_t kStackBytesCompared = 512;
// Two rounds that read the same values write the same values, so every further round does too.
constexpr size_t kRoundsOfCycle = 2;
constexpr size_t kMinRounds = 3;  // of a survey
constexpr size_t kMaxVisitsForRecurrence = 32;
constexpr size_t kMinSteps = 24;
constexpr size_t kStepsToSurveyLoop = 4000;

// The states of a thread, one for each instruction, with the shortest period of the sequence.
class StateSequence {
 public:
  // Extends the prefix function of Knuth, Morris and Pratt.
  void add(uint64_t state) {
    size_t border = states_.empty() ? 0 : borders_.back();
    while (border > 0 && states_[border] != state) border = borders_[border - 1];
    if (!states_.empty() && states_[border] == state) ++border;
    states_.push_back(state);
    borders_.push_back(border);
  }
  size_t size() const { return states_.size(); }
  size_t period() const { return size() - borders_.back(); }
  bool repeats(size_t rounds) const { return size() >= kMinSteps && size() >= rounds * period(); }

  // The position in the cycle at which its least rotation begins.
  size_t canonical_phase() const {
    CHECK(repeats(2));  // so every rotation lies within the sequence
    const auto rotation = [&](size_t phase) { return states_.data() + phase; };
    size_t least = 0;
    for (size_t phase = 1; phase < period(); ++phase) {
      if (std::lexicographical_compare(rotation(phase), rotation(phase + period()), rotation(least),
                                       rotation(least + period())))
        least = phase;
    }
    return least;
  }

 private:
  std::vector<uint64_t> states_;
  std::vector<size_t> borders_;
};

std::optional<Stop> step_unless_signalled(Tracee& tracee, uint64_t pending_signals) {
  if (const auto stop = step_once(tracee)) return stop;
  if (pending_signals != 0 && (pending_signals & ~tracee.signal_mask()) != 0)
    return Stop{Stop::kCallBoundary};
  return std::nullopt;
}

uint64_t state_of(const Tracee& tracee) {
  const Registers& registers = tracee.registers();
  return quick_hash(tracee.read_available(registers.stack_pointer(), kStackBytesCompared),
                    mix(registers.hash(), arch::hash_vector_registers(tracee.id())));
}

// Stops the thread if a whole tick passes first.
Stop run_briefly(Tracee& tracee) {
  tracee.resume();
  for (int ticks = 0; ticks < 2; ++ticks) {
    if (const Stop stop = tracee.wait(); stop.kind != Stop::kStillRunning) return stop;
  }
  tracee.interrupt();
  return tracee.wait_for_stop();
}

}  // namespace

bool is_trap_of_debug_register(const siginfo_t& info) {
  return info.si_signo == SIGTRAP && info.si_code == kTrapOfDebugRegister;
}

Recurrence watch_for_recurrence(Tracee& tracee) {
  if (!arch::set_debug_registers(tracee.id(), {tracee.registers().instruction_pointer()}))
    return {.is_seen = true};
  Recurrence recurrence;
  for (std::set<uint64_t> states; states.size() < kMaxVisitsForRecurrence && !recurrence.is_seen;) {
    const Stop stop = run_briefly(tracee);
    if (stop.kind != Stop::kSignal || !is_trap_of_debug_register(tracee.signal_info())) {
      if (stop.kind != Stop::kInterrupted) recurrence.stop = stop;
      break;
    }
    recurrence.is_seen = !states.insert(state_of(tracee)).second;
  }
  arch::set_debug_registers(tracee.id(), {});
  return recurrence;
}

SpinProbe probe_for_spin(Tracee& tracee, const ProbeLimits& limits, uint64_t pending_signals) {
  StateSequence states;
  StateSequence states_and_values;  // a counter in memory shows only in what the instructions read
  SpinCycle cycle;
  std::vector<bool> is_atomic;
  const uint64_t first_state = state_of(tracee);
  for (size_t returns = 0; !states_and_values.repeats(kRoundsOfCycle);) {
    if (states.size() >= kMinSteps && (states.size() > limits.steps || returns >= limits.returns))
      return {};
    const NextInstruction next = next_instruction(tracee);
    cycle.instructions.push_back(tracee.registers().instruction_pointer());
    is_atomic.push_back(next.is_atomic);
    for (const MemoryRange& range : next.inputs) cycle.inputs.add(range);
    if (const auto stop = step_unless_signalled(tracee, pending_signals)) return {.stop = stop};
    const uint64_t state = state_of(tracee);
    returns += state == first_state ? 1 : 0;
    states.add(state);
    states_and_values.add(mix(state, next.memory_values));
  }
  const size_t period = states.period();
  if (period != states_and_values.period()) return {};  // then no state marks a point of the cycle
  const size_t goal = states.canonical_phase();
  for (size_t position = states.size() - 1; position % period != goal; ++position) {
    if (const auto stop = step_once(tracee)) return {.stop = stop};
  }
  cycle.instructions.resize(period);
  is_atomic.resize(period);
  cycle.atomics = static_cast<size_t>(std::ranges::count(is_atomic, true));
  cycle.registers = tracee.registers().hash();
  cycle.inputs.remember(tracee);
  return {.cycle = std::move(cycle)};
}

std::optional<Stop> step_to_atomic(Tracee& tracee, size_t count, size_t max_steps) {
  for (size_t step = 0; count > 0 && step < max_steps; ++step) {
    if (const auto stop = step_once(tracee)) return stop;
    if (next_instruction(tracee).is_atomic) --count;
  }
  return std::nullopt;
}

LoopSurvey survey_loop(Tracee& tracee, uint64_t pending_signals) {
  // The stack grows downwards, so the least place is in the outermost function.
  const auto place = [&] {
    return std::pair(~tracee.registers().stack_pointer(), tracee.registers().instruction_pointer());
  };
  std::map<std::pair<Address, Address>, size_t> visits;
  StateSequence decisions;
  std::optional<uint64_t> compared;  // the operands from which the flags come
  bool polls = false;
  bool branches = false;
  bool pauses = false;
  for (size_t step = 0; step < kStepsToSurveyLoop; ++step) {
    if (const auto stop = step_unless_signalled(tracee, pending_signals)) return {.stop = stop};
    ++visits[place()];
    const NextInstruction next = next_instruction(tracee);
    if (compared)
      decisions.add(mix(mix(place().second, next.addresses), next.tests_flags ? *compared : 0));
    if (next.sets_flags) compared = mix(next.memory_values, next.register_values);
    polls |= next.reads_memory || next.is_atomic;
    branches |= next.tests_flags;
    pauses |= next.is_pause;
  }
  // A path that is taken only now and then would be seen by chance.
  const auto is_rare = [](const auto& entry) { return entry.second < kMinRounds; };
  if (!std::all_of(visits.begin(), visits.end(), is_rare)) std::erase_if(visits, is_rare);
  CHECK(!visits.empty());
  const auto head = visits.begin()->first;
  LoopSurvey loop{.head = head.second,
                  .waits = pauses || (polls && branches && decisions.repeats(kMinRounds))};
  for (const auto& [where, count] : visits) loop.shape += scramble(where.second % kPageBytes);
  for (size_t step = 0; step < kStepsToSurveyLoop && place() != head && !loop.stop; ++step)
    loop.stop = step_unless_signalled(tracee, pending_signals);
  return loop;
}

}  // namespace seedbed::guest
