#include "sim/os/supervisor/stalls/instruments.h"

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>
#include <filesystem>

#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/os/process/host/program_inputs.h"
#include "sim/os/supervisor/code/next_instruction.h"
#include "sim/os/supervisor/code/own_functions.h"
#include "sim/os/supervisor/code/runtime_files.h"
#include "sim/os/supervisor/coverage/block_watcher.h"
#include "sim/os/supervisor/stalls/generated_code.h"
#include "sim/os/supervisor/stalls/stall_experiment.h"
#include "sim/os/supervisor/stalls/test_gate.h"
#include "sim/os/supervisor/stalls/users_lines.h"
#include "sim/os/supervisor/trace/filter.h"

namespace seedbed::guest {
namespace {

constexpr unsigned kStallsInCode = StallPlan::kSync | StallPlan::kMemory;
// Each call has the same odds, whether a thread can stall only before it, or also after it.
constexpr uint64_t kPlacesOfHandledCall = 2;
// A hit costs about as much as a system call.
constexpr int64_t kMaxCredit = 4000;
constexpr uint64_t kCallsPerCredit = 3;
constexpr uint16_t kVisitsBeforeFirstRest = 256;
constexpr uint16_t kVisitsBetweenRests = 8;
constexpr uint64_t kMaxStallSitesOfFile = 1 << 15;

// The limit falls with the square of the remaining credit, so the hottest sites rest first.
int64_t visits_before_rest(const Breakpoints::StallSite& site, int64_t credit) {
  CHECK(credit >= 0 && credit <= kMaxCredit);
  if (site.rests > 0) return kVisitsBetweenRests;
  const int64_t visits = credit * credit * 2 * kVisitsBeforeFirstRest / (kMaxCredit * kMaxCredit);
  return std::min<int64_t>(visits, kVisitsBeforeFirstRest);
}

// Executes the instruction under a breakpoint, which stays.
std::optional<Stop> step_over(Thread& thread, const Breakpoints::Hit& hit) {
  Breakpoints::lift(thread.tracee, hit);
  const std::optional<Stop> stop = step_once(thread.tracee);
  Breakpoints::restore(thread.tracee, hit);
  return stop;
}

bool runs_go_test(const Thread& thread) {
  std::optional<bool>& known = thread.process.breakpoints->is_go_test;
  if (!known) {
    known = std::ranges::any_of(code_mappings_of(thread.tracee.id()), [](const CodeMapping& code) {
      return !code.path.empty() && is_go_test_binary(code.path);
    });
  }
  return *known;
}

bool is_go_handover(const CodeTable& table, size_t site) {
  return std::ranges::binary_search(table.test_handovers, site);
}

}  // namespace

std::shared_ptr<Instruments> Instruments::make(Kernel& kernel) {
  const StallPlan plan = StallExperiment::plan_instead_of(kernel.port->stall_plan());
  if (plan.kinds == 0 && ProgramScope::inputs().block_watcher == nullptr &&
      kernel.port->function_port() == nullptr)
    return nullptr;
  return std::make_shared<Instruments>(kernel, plan);
}

Instruments::Instruments(Kernel& kernel, const StallPlan& plan)
    : kernel_(kernel),
      stalls_(kernel, plan),
      watcher_(ProgramScope::inputs().block_watcher),
      credit_(kMaxCredit) {}

std::optional<Duration> Instruments::end_of_next_stall() const {
  const std::optional<Duration> end = stalls_.next_end();
  return end || !functions_.holds_thread() ? end : Duration::max();
}

void Instruments::report_once(const std::string& detail) {
  if (reported_.insert(detail).second) kernel_.port->report(Limitation::kBreakpoints, detail);
}

void Instruments::select_sites(Breakpoints::Module& module, Breakpoints& breakpoints) {
  const std::string path = kernel_.known_path(module.mapping.path);
  module.name = std::filesystem::path(path).filename();
  if (watcher_ != nullptr) module.reached = watcher_->reached_sites(path, module.mapping.path);
  const bool for_stalls =
      breakpoints.has_stall_sites && !JavaStalls::leaves_out(module.mapping.path);
  if (kernel_.port->function_port() != nullptr)
    module.functions = own_functions_in(module.mapping.path, path);
  if (for_stalls || !module.reached.empty() || module.functions != nullptr)
    module.table = code_table_of(module.mapping.path);
  if (!for_stalls) return;
  if (!module.table->obstacle.empty())
    report_once(fmt::format("no thread stalls in {}: {}", module.name, module.table->obstacle));
  if (const KnownRuntime* runtime = runtime_without_stalls_in(module.mapping.path))
    report_once(
        fmt::format("no thread stalls in {}: it is the code of {}", module.name, runtime->name));
  if (const auto unseen = unseen_in_scripts(module.mapping.path)) report_once(*unseen);
  // The initialization of Go's packages would use up the credit, and has nothing to race with.
  const bool is_go_test = breakpoints.is_go_test.value_or(false);
  if (breakpoints.may_be_initializing && !module.table->concurrency_starts.empty()) {
    module.awaited = is_go_test ? &module.table->test_starts : &module.table->concurrency_starts;
    breakpoints.awaits_go_test = is_go_test;
    return;
  }
  if (is_go_test && kernel_.test_gate != nullptr)
    module.watched = module.table->signs_of_concurrency;
  const StallPlan& plan = stalls_.plan();
  if ((plan.is_aimed || plan.is_in_users_go_code) && AimedPlaces::select_users_sites(module))
    return;
  const int kinds = ((plan.kinds & StallPlan::kSync) != 0 ? CodeSite::kSync : 0) |
                    ((plan.kinds & StallPlan::kMemory) != 0 ? CodeSite::kMemory : 0);
  if (kinds == 0) return;
  const auto has_kind = [&](const CodeSite& site) { return (site.kinds & kinds) != 0; };
  const std::vector<CodeSite>& sites = module.table->sites;
  const uint64_t candidates = std::count_if(sites.begin(), sites.end(), has_kind);
  const uint64_t thinning = 1 + candidates / plan.one_place_in / kMaxStallSitesOfFile;
  // The plan selects a listed site anyway, unless a rebuild has moved it.
  const std::vector<uint64_t> listed = kernel_.port->listed_stall_sites(module.name);
  for (uint32_t i = 0; i < sites.size(); ++i) {
    const bool is_selected = (has_kind(sites[i]) && stalls_.selects(sites[i].offset, thinning)) ||
                             std::ranges::binary_search(listed, sites[i].offset);
    // A handover stands for all the sites of the runner, so every plan has it.
    if ((is_selected && !(is_go_test && module.table->is_in_test_runner(sites[i]))) ||
        (is_go_test && is_go_handover(*module.table, i)))
      module.stall_sites.push_back({.index = i});
  }
}

void Instruments::fill_caches(const Thread& thread) const {
  if (stalls_.plan().is_aimed) return aimed_.fill_caches(thread);
  if (stalls_.plan().kinds != 0 || kernel_.port->function_port() != nullptr)
    stalls_.fill_caches(thread);
  if ((stalls_.plan().kinds & kStallsInCode) == 0) return;
  for (const CodeMapping& code : code_mappings_of(thread.tracee.id())) {
    if (!code.path.empty() && !code.may_change && !JavaStalls::leaves_out(code.path))
      code_table_of(code.path);
  }
}

void Instruments::update_breakpoints(const Thread& thread) {
  CHECK(!thread.tracee.is_running());
  Breakpoints& breakpoints = *thread.process.breakpoints;
  // Even a run with stalls at calls alone needs breakpoints to see a Go test begin.
  const bool stalls = breakpoints.is_shared && stalls_.applies(~0U) &&
                      (!stalls_.plan().is_aimed || aimed_.wants_sites(thread)) &&
                      (runs_go_test(thread) || (stalls_.plan().kinds & kStallsInCode) != 0);
  if (stalls && !std::exchange(breakpoints.has_stall_sites, true)) {
    breakpoints.remove(thread.tracee, 0, UINT64_MAX, Breakpoints::Reason::kReplaced);
    breakpoints.needs_scan = true;
  }
  const auto select = [&](Breakpoints::Module& module) { select_sites(module, breakpoints); };
  if (breakpoints.needs_scan &&
      (breakpoints.has_stall_sites || watcher_ != nullptr || functions_.watches(thread)) &&
      !breakpoints.scan(thread.tracee, select))
    report_once("this machine refuses writes to code through /proc/PID/mem");
  if (breakpoints.may_be_initializing && breakpoints.is_shared)
    breakpoints.may_be_initializing = !breakpoints.has_stall_sites && kernel_.port->may_stall();
  // Half of the credit is kept for the sites that have never rested, whose counts are exact.
  if (stalls) {
    credit_ -= breakpoints.wake(thread.tracee, kernel_.now() - kernel_.started,
                                (credit_ - kMaxCredit / 2) / kVisitsBetweenRests) *
               kVisitsBetweenRests;
  }
}

void Instruments::lift_for_good(const Thread& thread, const Breakpoints::Hit& hit) {
  const Breakpoints::Module& module = *hit.module;
  const auto index = static_cast<uint32_t>(hit.code - module.table->sites.data());
  Breakpoints& breakpoints = *thread.process.breakpoints;
  if (module.awaited == nullptr || !std::ranges::binary_search(*module.awaited, index))
    return Breakpoints::lift(thread.tracee, hit);
  // The next scan sees the module as new, and sets its stall sites.
  breakpoints.remove(thread.tracee, hit.address, 1, Breakpoints::Reason::kReplaced);
  breakpoints.awaits_go_test = false;
  update_breakpoints(thread);
}

std::optional<Stop> Instruments::before_stretch(Thread& thread) {
  if (!thread.raised && StallExperiment::holds(kernel_, thread)) return std::nullopt;
  update_breakpoints(thread);
  const std::string_view call = std::exchange(thread.last_call, {});
  if (functions_.before_stretch(thread)) return std::nullopt;
  java_.before_stretch(thread, call);
  if (stalls_.plan().is_aimed) {
    aimed_.before_stretch(thread);
    return std::nullopt;
  }
  const std::optional<Stop> stop = stall_after_call(thread, call);
  if (!stop && !thread.held_until) java_.watch_pins(thread);
  return stop;
}

std::optional<Stop> Instruments::stall_after_call(Thread& thread, std::string_view call) {
  if (call.empty() || thread.raised || !stalls_.applies(~0U) ||
      thread.process.breakpoints->awaits_go_test)
    return std::nullopt;
  const std::string place = fmt::format("after {}", call);
  if (stalls_.applies(StallPlan::kCalls) &&
      stalls_.stall_at_call(thread, place, kPlacesOfHandledCall))
    return std::nullopt;
  if (!thread.process.breakpoints->generates_code || !stalls_.applies(kStallsInCode))
    return std::nullopt;
  if (java_.covers(thread)) {
    java_.set_ambush(thread, place);
    return std::nullopt;
  }
  return stall_in_generated_code(stalls_, thread, place, [&] { return step_for_walk(thread); });
}

// A breakpoint for coverage must not end a walk, because that would change the run.
std::optional<Stop> Instruments::step_for_walk(Thread& thread) {
  const Address next = thread.tracee.registers().instruction_pointer();
  const std::optional<Breakpoints::Hit> hit = thread.process.breakpoints->hit_at(next);
  if (hit && hit->site == nullptr && !Breakpoints::is_entry(*hit) &&
      thread.tracee.read_available(next, 1) == "\xcc")
    lift_for_good(thread, *hit);
  return step_once(thread.tracee);
}

std::optional<Stop> Instruments::step_without_visit(Thread& thread) {
  thread.stalled_at = 0;
  const std::optional<Breakpoints::Hit> hit =
      thread.process.breakpoints->hit_at(thread.tracee.registers().instruction_pointer());
  if (!hit || (hit->site == nullptr && !Breakpoints::is_entry(*hit))) return step_for_walk(thread);
  return step_over(thread, *hit);
}

void Instruments::at_call(Thread& thread) {
  const SystemCall call = thread.tracee.registers().call();
  if (changes_signal_mask(call)) return;
  const std::string_view name = arch::call_name(call.number);
  if (call.number == SYS_openat && thread.process.breakpoints->generates_code)
    note_class_file(thread, call.arguments[1]);
  if (!changes_only_memory(call)) {
    thread.last_call = name;
    if (kernel_.calls % kCallsPerCredit == 0) credit_ = std::min(credit_ + 1, kMaxCredit);
    if (functions_.at_call(thread, name)) return;
  }
  if (!stalls_.applies(StallPlan::kCalls) || thread.process.breakpoints->awaits_go_test) return;
  if (!stalls_.plan().is_aimed) {
    stalls_.stall_at_call(thread, fmt::format("before {}", name),
                          changes_only_memory(call) ? 1 : kPlacesOfHandledCall);
  } else if (!changes_only_memory(call)) {
    aimed_.at_call(thread, name);
  }
}

std::optional<Stop> Instruments::at_trap(Thread& thread) {
  if (functions_.at_trap(thread)) return std::nullopt;
  if (!stalls_.plan().is_aimed) return java_.at_trap(thread);
  aimed_.at_trap(thread);
  return std::nullopt;
}

void Instruments::follow_memory_call(const Thread& thread) {
  using enum Breakpoints::Reason;
  Breakpoints& breakpoints = *thread.process.breakpoints;
  const SystemCall call = thread.tracee.registers().call();
  const auto [address, size, protection, flags, descriptor, offset] = call.arguments;
  const bool executes = (protection & PROT_EXEC) != 0;
  switch (call.number) {
    case SYS_mmap:
      if ((flags & MAP_FIXED) != 0) breakpoints.remove(thread.tracee, address, size, kReplaced);
      breakpoints.is_shared |= (flags & MAP_SHARED) != 0 && (protection & PROT_WRITE) != 0;
      ((flags & (MAP_ANONYMOUS | MAP_SHARED)) != 0 ? breakpoints.generates_code
                                                   : breakpoints.needs_scan) |= executes;
      break;
    case SYS_mprotect:
      breakpoints.remove(thread.tracee, address, size, kMayChange);
      breakpoints.generates_code |= executes;
      break;
    case SYS_munmap:
    case SYS_mremap: breakpoints.remove(thread.tracee, address, size, kReplaced); break;
    case SYS_shmat: breakpoints.is_shared = true; break;
    default: break;
  }
}

std::optional<Breakpoints::Hit> Instruments::recognise_breakpoint(Thread& thread) {
  const Address address = thread.tracee.registers().instruction_pointer() - 1;
  Breakpoints& breakpoints = *thread.process.breakpoints;
  const std::optional<Breakpoints::Hit> hit = breakpoints.hit_at(address);
  if (hit) {
    thread.tracee.change_registers().set_instruction_pointer(address);
    thread.tracee.assume_no_call();  // the filter stops every call that changes the mask
  } else if (breakpoints.generates_code && !breakpoints.is_empty()) {
    report_once("the program got a SIGTRAP, perhaps because it has copied code with a breakpoint");
  }
  return hit;
}

void Instruments::choose_stall_at(Thread& thread, const Breakpoints::Hit& hit) {
  if (stalls_.plan().is_aimed) return aimed_.at_site(thread, hit);
  std::string place = fmt::format("at {}+{:#x}", hit.module->name, hit.code->offset);
  if (hit.site->rests > 0)
    place += fmt::format(" from {} ms", hit.site->since / std::chrono::milliseconds(1));
  // A goroutine moves between threads, so the visits of all threads count together.
  const CodeTable& table = *hit.module->table;
  const Stalls::Point point{.thread = table.is_go ? std::string_view("any") : thread.lineage,
                            .place = place,
                            .has_any_scale = is_go_handover(table, hit.code - table.sites.data())};
  const Duration length = stalls_.choose(point).length;
  length > Duration::zero() ? stalls_.begin(thread, length, "", hit.address)
                            : stalls_.join(thread, hit.address);
}

std::optional<Stop> Instruments::at_breakpoint(Thread& thread, const Breakpoints::Hit& hit) {
  CHECK(thread.tracee.registers().instruction_pointer() == hit.address);
  if (std::ranges::binary_search(hit.module->watched, hit.code - hit.module->table->sites.data()))
    kernel_.test_gate->note_goroutine_or_timer();
  if (Breakpoints::is_entry(hit) && functions_.at_entry(thread, hit)) return std::nullopt;
  if (Breakpoints::is_entry(hit)) return step_over(thread, hit);  // a later entry is awaited
  if (hit.site == nullptr) {
    lift_for_good(thread, hit);
    return std::nullopt;
  }
  Breakpoints::StallSite& site = *hit.site;
  CHECK(site.visits < (site.rests > 0 ? kVisitsBetweenRests : kVisitsBeforeFirstRest));
  const bool applies = stalls_.applies(kStallsInCode);
  const bool has_stalled_here = std::exchange(thread.stalled_at, 0) == hit.address;
  if (applies && !has_stalled_here) {
    choose_stall_at(thread, hit);
    if (thread.held_until) {
      thread.stalled_at = hit.address;
      return std::nullopt;
    }
  }
  if (site.rests == 0) credit_ = std::max<int64_t>(credit_ - 1, 0);
  if (!kernel_.port->may_stall() || ++site.visits >= visits_before_rest(site, credit_)) {
    Breakpoints::lift(thread.tracee, hit);
    thread.process.breakpoints->rest(hit, kernel_.now() - kernel_.started);
    return std::nullopt;
  }
  // A debug register that watches a spin loop counts only what the processor executes.
  if (std::ranges::count(thread.spin_watch.addresses, hit.address) == 0 &&
      thread.process.breakpoints->emulate(thread.tracee, hit))
    return std::nullopt;
  return step_over(thread, hit);
}

}  // namespace seedbed::guest
