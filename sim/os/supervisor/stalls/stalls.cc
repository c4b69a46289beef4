#include "sim/os/supervisor/stalls/stalls.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/core/join.h"
#include "sim/os/supervisor/code/call_stack.h"
#include "sim/os/supervisor/frames/java_frames.h"
#include "sim/os/supervisor/frames/python_frames.h"
#include "sim/os/supervisor/kernel.h"
#include "sim/os/supervisor/stalls/breakpoints.h"
#include "sim/os/supervisor/stalls/stall_experiment.h"
#include "sim/os/supervisor/stalls/test_gate.h"
#include "sim/os/supervisor/stalls/users_lines.h"

namespace seedbed::guest {
namespace {

// In the long run, the stalls of each debt take at most one part in this many of the time.
constexpr int64_t kTimePerStalledTime = 6;
// This bounds the number of short stalls.
constexpr Duration kMinDebtOfStall = std::chrono::microseconds(700);
// The odds halve with each half of StallPlan::limit in the debt, and are nil after this many.
constexpr int64_t kMaxHalvings = 12;
// The odds at a place fall with its visits, so that rare places get their share of the stalls.
constexpr uint64_t kVisitsAtFullOdds = 32;
// Linux's timer slack. A runtime needs a sleep of this length to hand work to another thread.
constexpr Duration kSmallestScale = std::chrono::microseconds(50);
constexpr size_t kFramesOfStall = 3;
constexpr size_t kFramesSearchedForStall = 12;
constexpr size_t kScriptFramesSearchedForStall = 48;
constexpr size_t kMaxThreadsMeanwhile = 6;

std::string lineage_and_name(const Thread& thread) {
  return fmt::format("{} ({})", thread.lineage, thread.name);
}

// Begins with the user's native code that the script has called, if that has lines.
std::string place_in_script(const Kernel& kernel, const std::vector<Frame>& native,
                            const std::vector<ScriptFrame>& script) {
  std::vector<std::string> places;
  for (const Frame& frame : native) {
    if (places.size() + 1 == kFramesOfStall || frame.path.empty() || is_in_python(frame)) break;
    const std::string& path = kernel.known_path(frame.path);
    if (is_python_library(path)) continue;
    const SourcePlace place = source_place_of(frame, path);
    if (place.line > 0 && !place.is_in_system_library()) places.push_back(place.text());
  }
  for (const ScriptFrame& frame : script) {
    if (places.size() < kFramesOfStall) places.push_back(frame.text());
  }
  return join_with(places, ", called from ");
}

// For a stack without lines of the user's.
std::string innermost_frames_of(const Kernel& kernel, const Thread& thread) {
  const std::vector<Frame> native = call_stack_of(thread.tracee, kFramesSearchedForStall);
  // The sentence is part of the run's hash.
  const std::string unread = unreadable_python(thread.tracee, native);
  if (unread.empty()) {
    const std::vector<ScriptFrame> script = script_frames_of(thread, native);
    if (!script.empty()) return place_in_script(kernel, native, script);
  }
  std::vector<std::string> places;
  std::string innermost;
  for (const Frame& frame : native) {
    const SourcePlace place = source_place_of(frame, kernel.known_path(frame.path));
    if (innermost.empty()) innermost = place.text();
    if (place.is_in_system_library()) continue;
    places.push_back(place.text());
    if (places.size() == kFramesOfStall || place.binary.empty()) break;
  }
  std::string text = places.empty() ? innermost : join_with(places, ", called from ");
  if (!unread.empty()) text += fmt::format(" (Seedbed cannot read the frames of {})", unread);
  return text;
}

std::string who_ran(const std::map<int, std::string>& threads) {
  if (threads.empty()) return "no other thread";
  std::vector<std::string> names;
  for (const auto& [id, name] : threads) {
    if (names.size() < kMaxThreadsMeanwhile) names.push_back(name);
  }
  const size_t more = threads.size() - names.size();
  return fmt::format("thread{} {}{}", threads.size() > 1 ? "s" : "", join_with(names, ", "),
                     more > 0 ? fmt::format(" and {} more", more) : "");
}

}  // namespace

std::vector<ScriptFrame> script_frames_of(const Thread& thread, const std::vector<Frame>& native) {
  const std::shared_ptr<const HotSpotLayout>& jvm = thread.process.breakpoints->jvm;
  std::vector<ScriptFrame> frames =
      jvm == nullptr ? python_frames_of(thread.tracee, native, kScriptFramesSearchedForStall)
                     : java_frames_of(HotSpot(*jvm, thread.tracee), thread.tracee.registers(),
                                      kScriptFramesSearchedForStall);
  if (!std::ranges::all_of(frames, &ScriptFrame::is_library))
    std::erase_if(frames, [](const ScriptFrame& frame) { return frame.is_library; });
  return frames;
}

StallPlace place_of_stall(const Kernel& kernel, const Thread& thread) {
  const UsersLines lines = users_lines_of(kernel, thread, kFramesOfStall);
  if (lines.frames.empty()) return {innermost_frames_of(kernel, thread)};
  const std::string library = lines.library.empty() ? "" : ", and is inside " + lines.library;
  return {join_with(lines.frames, ", called from ") + library, /*is_users=*/true};
}

std::string users_place_of(const Kernel& kernel, const Thread& thread) {
  const UsersLines lines = users_lines_of(kernel, thread, 1);
  return lines.frames.empty() ? "" : lines.frames.front();
}

bool Stalls::applies(unsigned kinds) const {
  return (plan_.kinds & kinds) != 0 && kernel_.threads.size() > 1 && kernel_.port->may_stall() &&
         (kernel_.test_gate == nullptr || kernel_.test_gate->is_test_running());
}

bool Stalls::selects(uint64_t place, uint64_t thinning) const {
  CHECK(plan_.one_place_in > 0 && thinning > 0);
  return seedbed::below(scramble(plan_.seed ^ place), plan_.one_place_in * thinning) == 0;
}

Duration& Stalls::end_of_debt() {
  int awake = 0;
  const auto is_second_awake = [&](const Thread& thread) {
    return (thread.state == Thread::State::kReady || thread.state == Thread::State::kAtCall) &&
           ++awake == 2;
  };
  for (const auto& [turn, thread] : kernel_.index.runnable()) {
    if (is_second_awake(*thread)) return contended_debt_ends_;
  }
  for (const auto& [age, thread] : kernel_.index.watched()) {
    if (!thread->index_entry.turn && is_second_awake(*thread)) return contended_debt_ends_;
  }
  return lone_debt_ends_;
}

Stalls::Choice Stalls::choose(const Point& point) {
  CHECK(plan_.kinds != 0 && plan_.limit > Duration::zero());
  CHECK(plan_.one_visit_in > 0 && point.rarity > 0);
  const std::string name = fmt::format("thread {} {}", point.thread, point.place);
  const uint64_t key = hash_bytes(name);
  const uint64_t visit = ++visits_[key];
  const Duration debt = std::max(end_of_debt() - kernel_.now(), {}) / kTimePerStalledTime;
  const int64_t halvings = std::min(2 * debt / plan_.limit, kMaxHalvings);
  const uint64_t one_in = (plan_.one_visit_in + visit / kVisitsAtFullOdds) * point.rarity
                          << halvings;
  const Ratio odds(halvings < kMaxHalvings ? std::min<uint64_t>(point.weight, one_in) : 0,
                   std::min<uint64_t>(one_in, 1 << 30));
  const uint64_t bits = scramble(mix(mix(plan_.seed, key), visit));
  Duration longest = plan_.longest;
  if (const uint64_t ratio = longest / kSmallestScale; point.has_any_scale && ratio > 0)
    longest /= int64_t{1} << seedbed::below(bits, std::bit_width(ratio));
  const Duration chosen = kernel_.port->choose_stall(name, visit, odds, longest);
  return {StallExperiment::length_at(kernel_, name, visit, chosen), bits};
}

void Stalls::begin(Thread& thread, Duration length, std::string_view occasion, Address site) {
  CHECK(length > Duration::zero() && !thread.held_until);
  const Duration now = kernel_.now();
  Duration& debt_ends = end_of_debt();
  kernel_.hold(thread, now + length);
  const Duration added = now + length - std::max(last_end_, now);
  last_end_ = std::max(last_end_, now + length);
  debt_ends = std::max(debt_ends, now) + kTimePerStalledTime * std::max(added, kMinDebtOfStall);
  const int64_t microseconds = length / std::chrono::microseconds(1);
  const StallPlace place = place_of_stall(kernel_, thread);
  StallExperiment::note_stall(thread);
  current_.push_back(
      {thread.id, length,
       fmt::format("thread {} stalls for {}.{:03} ms {}{}in {}", lineage_and_name(thread),
                   microseconds / 1000, microseconds % 1000, occasion, occasion.empty() ? "" : " ",
                   place.text),
       place.is_users, now + length, thread.process.address_space, site});
}

void Stalls::join(Thread& thread, Address site) {
  if (!plan_.joins) return;
  const auto stall = std::ranges::find_if(current_, [&](const Stall& one) {
    return one.site == site && one.address_space == thread.process.address_space &&
           one.end > kernel_.now();
  });
  if (stall == current_.end()) return;
  thread.held_until = stall->end;
  ++stall->joined;
}

std::optional<Duration> Stalls::next_end() const {
  if (current_.empty()) return std::nullopt;
  return std::ranges::min(current_, {}, &Stall::end).end;
}

void Stalls::fill_caches(const Thread& thread) const { place_of_stall(kernel_, thread); }

bool Stalls::stall_at_call(Thread& thread, std::string_view place, uint64_t rarity) {
  if (!selects(hash_bytes(place))) return false;
  const Duration length = choose({thread.lineage, place, rarity}).length;
  if (length > Duration::zero()) begin(thread, length, place);
  return length > Duration::zero();
}

void Stalls::note_step(const Thread& thread) {
  for (Stall& stall : current_) {
    if (thread.id != stall.thread && !stall.others.contains(thread.id))
      stall.others[thread.id] = lineage_and_name(thread);
  }
}

void Stalls::report_ended() {
  std::erase_if(current_, [&](const Stall& stall) {
    const auto is_still_held = [&](const auto& entry) {
      return entry.second->id == stall.thread && entry.second->held_until;
    };
    if (std::ranges::any_of(kernel_.index.watched(), is_still_held)) return false;
    std::string sentence =
        fmt::format("{}; meanwhile {} ran", stall.sentence, who_ran(stall.others));
    if (stall.joined > 0)
      sentence += fmt::format(", and {} of them waited at the same place", stall.joined);
    kernel_.port->report_stall(stall.length, sentence, stall.is_users);
    return true;
  });
}

}  // namespace seedbed::guest
