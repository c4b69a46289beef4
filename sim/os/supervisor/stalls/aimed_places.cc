#include "sim/os/supervisor/stalls/aimed_places.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/hash.h"
#include "sim/os/supervisor/code/runtime_files.h"
#include "sim/os/supervisor/code/symbols.h"
#include "sim/os/supervisor/code/users_code.h"
#include "sim/os/supervisor/frames/java_frames.h"
#include "sim/os/supervisor/frames/python_frames.h"
#include "sim/os/supervisor/stalls/aimed_stall.h"

namespace seedbed::guest {
namespace {

// The second visit is between two rounds of a loop, or in the second call of a helper.
constexpr uint32_t kNumberedVisitsOfLine = 2;
// Of one kind of call under one line. SQLite takes and releases its locks with about four calls of
// fcntl for each statement, and a library may run several statements for one line.
constexpr uint32_t kNumberedVisitsOfCall = 12;
// After these, only system calls are places.
constexpr uint32_t kMaxTrapsOfRound = 100'000;
// Long enough for another request to arrive, and for its thread to ask for the GIL after 5 ms.
constexpr Duration kStallWithGil = std::chrono::milliseconds(50);

// An interpreter loads its classes and modules with these. Its lines are better places.
bool only_reads_file(std::string_view call) {
  return call == "pread64" || call == "lseek" || call.find("stat") != std::string_view::npos;
}

}  // namespace

bool AimedPlaces::is_counting() {
  const AimedStall* const stall = kernel_.port->aimed_stall();
  if (stall == nullptr) return false;
  if (stall->round != round_.number) round_ = {.number = stall->round};
  return stalls_.applies(~0U);
}

AimedPlaces::Program& AimedPlaces::program_of(const Thread& thread) {
  const auto [entry, is_new] =
      round_.programs.try_emplace({thread.process.id, thread.process.executable});
  Program& program = entry->second;
  if (!is_new) return program;
  program.is_interpreter = runs_interpreter(thread);
  const Breakpoints& breakpoints = *thread.process.breakpoints;
  if (breakpoints.jvm != nullptr) {
    program.follower = follow_java_calls(breakpoints.jvm);
  } else if (program.is_interpreter) {
    program.follower = follow_python_lines(thread.tracee);
    program.is_python = program.follower != nullptr;
  }
  return program;
}

bool AimedPlaces::wants_sites(const Thread& thread) {
  if (!is_counting()) return false;
  Program& program = program_of(thread);
  if (program.is_interpreter) return false;
  // The sites of an earlier round rest, so all are set anew.
  if (!std::exchange(program.has_sites, true)) thread.process.breakpoints->has_stall_sites = false;
  return true;
}

bool AimedPlaces::select_users_sites(Breakpoints::Module& module) {
  if (!module.table->is_go) return false;
  const std::vector<code::AddressRange> ranges = users_go_code_in(module.mapping.path);
  const std::vector<CodeSite>& sites = module.table->sites;
  for (const code::AddressRange& range : ranges) {
    for (auto site = std::ranges::lower_bound(sites, range.begin, {}, &CodeSite::offset);
         site != sites.end() && site->offset < range.end; ++site)
      module.stall_sites.push_back({.index = static_cast<uint32_t>(site - sites.begin())});
  }
  return !ranges.empty();
}

void AimedPlaces::fill_caches(const Thread& thread) const {
  if (runs_interpreter(thread)) {
    if (follow_python_lines(thread.tracee) != nullptr) stalls_.fill_caches(thread);
  } else if (uses_runtime(thread.tracee.id(), [](const auto& one) { return one.name == "Go"; })) {
    stalls_.fill_caches(thread);
    for (const CodeMapping& code : code_mappings_of(thread.tracee.id())) {
      if (!code.path.empty() && !code.may_change) code_table_of(code.path);
    }
  }
}

bool AimedPlaces::is_target(uint64_t place, uint32_t max_visits) {
  return ++round_.visits[place] <= max_visits && kernel_.port->aimed_stall()->counts_to_target();
}

void AimedPlaces::before_stretch(Thread& thread) {
  if (is_counting()) {
    LineFollower* const follower = program_of(thread).follower.get();
    if (follower != nullptr && round_.traps < kMaxTrapsOfRound)
      registers_.watch(thread, follower->begin_stretch(thread.tracee).watched);
  } else if (thread.id == round_.thread_with_gil && kernel_.port->aimed_stall() != nullptr) {
    registers_.watch(thread, watchpoints_of_gil(thread, round_.has_dropped_gil));
  }
}

void AimedPlaces::at_trap(Thread& thread) {
  const AimedStall* const stall = kernel_.port->aimed_stall();
  if (stall != nullptr && thread.id == round_.thread_with_gil) {
    if (!std::exchange(round_.has_dropped_gil, true))
      return registers_.watch(thread, watchpoints_of_gil(thread, round_.has_dropped_gil));
    round_.thread_with_gil = 0;
    registers_.watch(thread, {});
    return stalls_.begin(thread, stall->length, "without the GIL");
  }
  if (!is_counting() || ++round_.traps > kMaxTrapsOfRound) return registers_.watch(thread, {});
  const Program& program = program_of(thread);
  if (program.follower == nullptr) return registers_.watch(thread, {});
  const LineFollower::Step step = program.follower->at_trap(thread.tracee);
  registers_.watch(thread, step.watched);
  if (step.line == 0) return;
  round_.last_line[thread.id] = step.line;
  if (std::exchange(round_.line_of_frame[step.frame], step.line) == step.line ||
      !is_target(step.line, kNumberedVisitsOfLine))
    return;
  registers_.watch(thread, {});
  if (!program.is_python) return stalls_.begin(thread, stall->length, "");
  round_.thread_with_gil = thread.id;
  stalls_.begin(thread, std::min(stall->length, kStallWithGil), "");
}

void AimedPlaces::at_site(Thread& thread, const Breakpoints::Hit& hit) {
  if (!is_counting()) return;
  uint64_t place = mix(hash_bytes(hit.module->name), hit.code->offset);
  if (hit.module->table->is_go) {
    const SourcePlace source = source_place_of(hit.module->mapping.path, hit.code->offset);
    const uint64_t line = mix(hash_bytes(source.file), source.line);
    const bool is_new_line = std::exchange(round_.last_line[thread.id], line) != line;
    // One line may have two atomic operations, as in `n.Store(n.Load() + 1)`.
    if (!is_new_line && (hit.code->kinds & CodeSite::kSync) == 0) return;
    if (is_new_line) place = line;
  }
  if (is_target(place, kNumberedVisitsOfLine))
    stalls_.begin(thread, kernel_.port->aimed_stall()->length, "");
}

void AimedPlaces::at_call(Thread& thread, std::string_view call) {
  if (!is_counting() || is_housekeeping(call)) return;
  if (only_reads_file(call) && program_of(thread).follower != nullptr && registers_.exist()) return;
  if (is_target(hash_bytes(call, round_.last_line[thread.id]), kNumberedVisitsOfCall))
    stalls_.begin(thread, kernel_.port->aimed_stall()->length, fmt::format("before {}", call));
}

}  // namespace seedbed::guest
