#include "sim/os/supervisor/stalls/generated_code.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/check.h"
#include "sim/os/supervisor/code/next_instruction.h"
#include "sim/os/supervisor/code/runtime_files.h"
#include "sim/os/supervisor/stalls/breakpoints.h"
#include "sim/os/supervisor/trace/code_mappings.h"

namespace seedbed::guest {
namespace {

constexpr uint64_t kMaxStepsToGeneratedCode = 600;
constexpr uint64_t kMaxStepsOfWalk = 3000;
constexpr uint64_t kMaxAtomicsOfWalk = 6;
constexpr uint64_t kMaxInstructionsOfWalk = 1000;

}  // namespace

std::optional<Stop> stall_in_generated_code(Stalls& stalls, Thread& thread, std::string_view place,
                                            const std::function<std::optional<Stop>()>& take_step) {
  CHECK(thread.process.breakpoints->generates_code && !thread.raised);
  // A walk costs as much as hundreds of calls, so each thread makes few.
  const uint64_t walks = thread.walks + 1;
  const std::string name = fmt::format("in generated code {}", place);
  const Stalls::Choice choice = stalls.choose({thread.lineage, name, 2 * walks * walks * walks});
  if (choice.length == Duration::zero()) return std::nullopt;
  ++thread.walks;

  std::vector<CodeMapping> generated = code_mappings_of(thread.tracee.id());
  std::erase_if(generated, [](const CodeMapping& mapping) {
    return !mapping.path.empty() || mapping.contains(kVdsoAddress);
  });
  const bool counts_atomics = (stalls.plan().kinds & StallPlan::kMemory) == 0;
  const uint64_t goal =
      1 + choice.bits % (counts_atomics ? kMaxAtomicsOfWalk : kMaxInstructionsOfWalk);
  uint64_t count = 0;
  for (uint64_t step = 0, limit = kMaxStepsToGeneratedCode; step < limit; ++step) {
    const Address next = thread.tracee.registers().instruction_pointer();
    if (std::any_of(generated.begin(), generated.end(),
                    [&](const CodeMapping& mapping) { return mapping.contains(next); })) {
      limit = kMaxStepsOfWalk;
      if ((!counts_atomics || next_instruction(thread.tracee).is_atomic) && ++count == goal) {
        stalls.begin(
            thread, choice.length,
            fmt::format("at {}instruction {} {}", counts_atomics ? "atomic " : "", goal, place));
        break;
      }
    }
    if (const std::optional<Stop> stop = take_step()) return stop;
  }
  return std::nullopt;
}

std::optional<std::string> unseen_in_scripts(const std::string& path) {
  const KnownRuntime* const runtime = runtime_without_breakpoints_in(path);
  if (runtime == nullptr) return std::nullopt;
  return fmt::format(
      "in {}, a race between worker threads on shared memory stays unseen unless it is close to a "
      "system call, and no stall names a line of the script",
      runtime->name);
}

}  // namespace seedbed::guest
