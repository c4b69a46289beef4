#include "sim/guest/spin/probe.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/guest/code/next_instruction.h"
#include "sim/guest/trace/vdso.h"

namespace seedbed::guest {
namespace {

constexpr size_t kStackBytesCompared = 512;
constexpr size_t kMinRounds = 3;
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
  bool repeats() const { return size() >= std::max(kMinSteps, kMinRounds * period()); }

  // The position in the cycle at which its least rotation begins.
  size_t canonical_phase() const {
    CHECK(repeats());  // so every rotation lies within the sequence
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

}  // namespace

SpinProbe probe_for_spin(Tracee& tracee, size_t max_steps, uint64_t pending_signals) {
  StateSequence states;
  do {
    if (states.size() > std::max(max_steps, kMinSteps)) return {};
    if (const auto stop = step_unless_signalled(tracee, pending_signals)) return {.stop = stop};
    states.add(state_of(tracee));
  } while (!states.repeats());
  const size_t period = states.period();
  const size_t goal = states.canonical_phase();
  // A counter in memory shows only in what the instructions read.
  std::vector<uint64_t> values;
  size_t atomics = 0;
  for (size_t i = 0; i < 2 * period || (states.size() - 1 + i) % period != goal; ++i) {
    const NextInstruction next = next_instruction(tracee);
    values.push_back(next.memory_values);
    if (next.memory_values != values[i % period]) return {};
    if (i < period && next.is_atomic) ++atomics;
    if (const auto stop = step_once(tracee)) return {.stop = stop};
  }
  return {.period = period, .atomics = atomics};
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
  LoopSurvey loop{
      .head = head.second,
      .waits = pauses || (polls && branches && decisions.size() > 0 && decisions.repeats())};
  for (const auto& [where, count] : visits) loop.shape += scramble(where.second % kPageBytes);
  for (size_t step = 0; step < kStepsToSurveyLoop && place() != head && !loop.stop; ++step)
    loop.stop = step_unless_signalled(tracee, pending_signals);
  return loop;
}

}  // namespace seedbed::guest
