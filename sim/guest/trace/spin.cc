#include "sim/guest/trace/spin.h"

#include <algorithm>
#include <csignal>
#include <cstdint>
#include <utility>
#include <vector>

#include "sim/core/hash.h"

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

// Executes one instruction. Returns the stop if it has any other cause.
std::optional<Stop> step_once(Tracee& tracee) {
  for (;;) {
    tracee.step_instruction();
    const Stop stop = tracee.wait_for_stop();
    if (stop.kind == Stop::kInterrupted) continue;
    // The program's own breakpoints have the code SI_KERNEL.
    const bool stepped = stop.kind == Stop::kSignal && stop.value == SIGTRAP &&
                         tracee.signal_info().si_code != SI_KERNEL;
    return stepped ? std::nullopt : std::optional(stop);
  }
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
    if (const auto stop = step_once(tracee)) return {.stop = stop};
    if (pending_signals != 0 && (pending_signals & ~tracee.signal_mask()) != 0)
      return {.stop = Stop{Stop::kCallBoundary}};
    states.add(state_of(tracee));
  } while (!states.repeats());
  const size_t period = states.period();
  const size_t goal = states.canonical_phase();
  for (size_t position = states.size() - 1; position % period != goal; ++position) {
    if (const auto stop = step_once(tracee)) return {.stop = stop};
  }
  return {.period = period};
}

void step_to_head_of_loop(Tracee& tracee) {
  // The stack grows downwards, so the least place is in the outermost function.
  const auto place = [&] {
    return std::pair(~tracee.registers().stack_pointer(), tracee.registers().instruction_pointer());
  };
  auto head = place();
  for (size_t step = 0; step < kStepsToSurveyLoop; ++step) {
    if (step_once(tracee)) return;
    head = std::min(head, place());
  }
  for (size_t step = 0; step < kStepsToSurveyLoop && place() != head; ++step) {
    if (step_once(tracee)) return;
  }
}

}  // namespace seedbed::guest
