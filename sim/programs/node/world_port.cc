#include "sim/programs/node/world_port.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "sim/core/hash.h"
#include "sim/core/stall_event.h"
#include "sim/os/process/host/program_inputs.h"
#include "sim/os/process/runtimes.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/strace/strace.h"
#include "sim/programs/node/thread_hold.h"
#include "sim/run/evidence/probe_codec.h"
#include "sim/run/roles/observations.h"

namespace seedbed::programs {
namespace {

constexpr Site kProgramEntropy("program.entropy", ChoiceClass::kAmbient);
constexpr Site kIoDelay("program.io_delay", ChoiceClass::kAmbient);
constexpr Site kThreadSwitch("thread.switch", ChoiceClass::kFault);
constexpr Site kThreadStall(kStallEvent, ChoiceClass::kFault);  // its values are microseconds
constexpr uint64_t kMaxListedStallUs = 3'600'000'000;

}  // namespace

void reach(Env& env, std::string_view probe) {
  env.scheduler().stream().emit(
      {.kind = EventKind::kReached, .node = env.self(), .id = hash_bytes(probe), .name = probe});
}

void reach_with_detail(Env& env, std::string_view probe, std::string_view detail) {
  const std::string name = name_with_detail(probe, detail);
  env.scheduler().stream().emit(
      {.kind = EventKind::kReached, .node = env.self(), .id = hash_bytes(probe), .name = name});
}

WorldPort::WorldPort(Env& env, const std::string& node, const char* protocol)
    : env_(env),
      protocol_(protocol),
      scope_text_(fmt::format("{}.{}", node, number(env.incarnation()))),
      scope_(env.scheduler().choices().scope(scope_text_)) {}

uint64_t WorldPort::random_bits() { return env_.random(kProgramEntropy, ~uint64_t{0}); }

// A thread gets another priority whenever it gives way, so that one that spins starves no other.
uint64_t WorldPort::priority(int thread, uint64_t yields, uint64_t steps) {
  if (!odds_ || odds_->never()) return 0;
  const Scope scope{mix(mix(scope_.hash, static_cast<uint64_t>(thread)), yields)};
  return env_.scheduler().choices().thread_priority(scope, steps);
}

size_t WorldPort::choose_thread(size_t runnable) {
  if (!odds_) return 0;
  if (turns_ != nullptr) label_ = turns_->label_for(env_.self());
  const uint64_t others = runnable - 1;
  const uint64_t value =
      env_.scheduler().choices().fault(kThreadSwitch, scope_, ++choices_, *odds_, others, label_);
  if (value == 0) return 0;
  // A line of a reproducer may have been recorded when more threads could run.
  return switches_.emplace_back(Switch{choices_, 1 + (value - 1) % others}).thread;
}

void WorldPort::report(guest::Limitation limitation, std::string_view detail) {
  const bool is_call = limitation == guest::Limitation::kUnsupportedCall ||
                       limitation == guest::Limitation::kRoutineCall;
  if (guest::Strace* const strace = ProgramScope::inputs().strace; strace != nullptr && is_call)
    strace->mark_refusal(detail);
  limitations_.emplace_back(limitation, detail);
}

// From 16 us to 4 ms. Each doubling is equally likely, so a request often overtakes many others.
Duration WorldPort::choose_io_delay() {
  constexpr Duration kShortest = 16us;
  constexpr int64_t kDoublings = 8;
  constexpr int64_t kSteps = 256;  // within one doubling
  const auto value = static_cast<int64_t>(env_.random(kIoDelay, kDoublings * kSteps));
  const Duration least = kShortest * (int64_t{1} << (value / kSteps));
  return least + least * (value % kSteps) / kSteps;
}

void WorldPort::emit_limitation(guest::Limitation limitation, const std::string& detail) {
  using enum guest::Limitation;
  if (limitation == kParkedLoop || limitation == kBreakpoints) {
    const char* const probe = limitation == kParkedLoop ? kParkedLoopProbe : kBreakpointsProbe;
    return reach_with_detail(env_, protocol_ + probe, detail);
  }
  const bool is_routine = limitation == kRoutineCall;
  const std::string name = name_with_detail(
      protocol_ + (is_routine ? kRoutineCallProbe : kUnsupportedCallProbe), detail);
  // All refusals have one id, so that the hash of a run does not depend on what is routine.
  env_.scheduler().stream().emit(
      {.kind = EventKind::kReached,
       .node = env_.self(),
       .id = hash_bytes(protocol_ + kUnsupportedCallProbe),
       .name = name,
       .bytes = !is_routine && may_be_routine(detail) ? kNotRoutine : std::string_view()});
}

Duration WorldPort::choose_stall(std::string_view point, uint64_t visit, Ratio odds,
                                 Duration longest) {
  Choices& choices = env_.scheduler().choices();
  const Scope scope = choices.scope(fmt::format("{} {}", scope_text_, point));
  const uint64_t value = choices.fault(kThreadStall, scope, visit, odds, longest / 1us);
  return std::chrono::microseconds(std::min(value, kMaxListedStallUs));
}

std::vector<uint64_t> WorldPort::listed_stall_sites(std::string_view module) {
  const std::string mark = fmt::format(" at {}+0x", module);
  std::vector<uint64_t> offsets;
  for (const ChoiceRecord& line : env_.scheduler().choices().unmatched()) {
    const size_t at = line.site == kStallEvent ? line.scope.find(mark) : std::string::npos;
    if (at != std::string::npos)
      offsets.push_back(std::strtoull(line.scope.c_str() + at + mark.size(), nullptr, 16));
  }
  std::ranges::sort(offsets);
  return offsets;
}

std::vector<std::string> WorldPort::listed_stall_points() {
  std::vector<std::string> points;
  for (const ChoiceRecord& line : env_.scheduler().choices().unmatched()) {
    if (line.site == kStallEvent && line.scope.starts_with(scope_text_ + " "))
      points.push_back(line.scope.substr(scope_text_.size() + 1));
  }
  return points;
}

void WorldPort::report_stall(Duration length, std::string_view sentence, bool is_users) {
  stalls_.push_back({length, std::string(sentence), is_users});
}

void WorldPort::enable_stalls(const guest::StallPlan& plan,
                              std::function<bool()> is_time_for_stalls) {
  stall_plan_ = plan;
  is_time_for_stalls_ = std::move(is_time_for_stalls);
}

void WorldPort::enable_hold(std::shared_ptr<ThreadHold> hold) {
  hold_ = std::move(hold);
  enable_stalls({.kinds = guest::StallPlan::kCalls | guest::StallPlan::kSync, .is_aimed = true},
                [this] { return aimed_stall() != nullptr && !hold_->has_struck(); });
}

guest::AimedStall* WorldPort::aimed_stall() {
  return hold_ == nullptr ? nullptr : hold_->stall_of(env_.self());
}

void WorldPort::watch(std::shared_ptr<guest::FileTree> files) {
  files_ = std::move(files);
  files_->outside_data().begin_incarnation(number(env_.incarnation()));
}

void WorldPort::enable_switches(Ratio odds) { odds_ = odds; }

void WorldPort::label_switches(NodeId sender) {
  label_ = {"sender", number(sender), "message", ++messages_[sender]};
}

void WorldPort::emit_events() {
  for (const Switch& taken : switches_) {
    emit_observation(env_, kThreadSwitch.name(),
                     {.id = taken.ordinal, .value = taken.thread, .bytes = scope_text_});
  }
  for (const auto& [length, sentence, is_users] : stalls_) {
    emit_observation(env_, kStallEvent,
                     {.id = is_users ? 1U : 0U,
                      .value = static_cast<uint64_t>(length.count()),
                      .bytes = sentence});
    reach(env_, protocol_ + kStallProbe);
  }
  for (const auto& [limitation, detail] : limitations_) emit_limitation(limitation, detail);
  for (const auto& read : files_->outside_data().take_old_reads()) {
    emit_observation(env_, kOldDataEvent, {.value = read.written_in, .bytes = read.path});
  }
  drop_events();
}

void WorldPort::drop_events() {
  switches_.clear();
  stalls_.clear();
  limitations_.clear();
}

}  // namespace seedbed::programs
