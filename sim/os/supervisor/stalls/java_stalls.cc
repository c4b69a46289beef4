#include "sim/os/supervisor/stalls/java_stalls.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/os/supervisor/code/instruction.h"
#include "sim/os/supervisor/code/next_instruction.h"
#include "sim/os/supervisor/frames/java_frames.h"
#include "sim/os/supervisor/stalls/breakpoints.h"

namespace seedbed::guest {
namespace {

constexpr size_t kJavaFramesSearched = 32;
constexpr uint32_t kMaxTrapsOfAmbush = 256;
// The odds of a thread's ambushes fall with their cost, which Thread::walks counts: one for each,
// and one for this many traps.
constexpr uint32_t kTrapsPerUnitOfCost = 32;
constexpr uint32_t kCostAtFullOdds = 16;
constexpr uint32_t kWeightOfAmbush = 8;
constexpr uint64_t kScattersOneAmbushIn = 3;
constexpr uint64_t kEntersLibraryOneAmbushIn = 4;
constexpr uint64_t kOneJavaSiteIn[] = {3, 6, 16, 64};
constexpr size_t kMaxScatteredDraws = 12;
// A scattered site is in one of the last 2^n classes that were loaded, for a drawn n below this.
constexpr uint64_t kMaxDoublingsOfClasses = 9;
constexpr uint64_t kMaxDecodedBytesOfBlob = 1 << 14;

// The numbers from 203 on are those to which HotSpot rewrites the JVM specification's.
bool is_site_in_bytecode(uint8_t code) {
  const auto is_in = [&](int first, int last) { return code >= first && code <= last; };
  const bool calls = is_in(182, 185) || code == 227 || code == 233;
  const bool uses_monitor = is_in(194, 195);
  const bool uses_field = is_in(178, 181) || is_in(203, 219) || is_in(221, 223) || is_in(234, 235);
  const bool uses_array = is_in(46, 53) || is_in(79, 86);
  return calls || uses_monitor || uses_field || uses_array;
}

bool is_site_in_compiled_code(std::string_view bytes, const code::Instruction& decoded) {
  // The poll before a return, `cmp rsp, [r15 + n]`, has no frame from which to name its callers.
  if (bytes.starts_with("\x49\x3b\x67") || bytes.starts_with("\x49\x3b\xa7")) return false;
  return decoded.flow == code::Instruction::Flow::kCall ||
         (decoded.accesses_memory && decoded.base != code::Instruction::Base::kRsp);
}

// The sites in a compiled `blob`, or in the method's bytecodes if that is 0. Bytecodes are not
// decoded: an operand that looks like a site is a harmless one.
std::vector<Watchpoint> java_sites_of(const HotSpot& jvm, Address method, Address blob) {
  const code::AddressRange range = blob == 0 ? jvm.bytecodes_of(method) : jvm.instructions_of(blob);
  const std::string bytes =
      jvm.memory.bytes(range.begin, std::min(range.size(), kMaxDecodedBytesOfBlob));
  std::vector<Watchpoint> sites;
  for (size_t at = 0; at < bytes.size();) {
    const Address address = range.begin + at;
    if (blob == 0) {
      if (is_site_in_bytecode(bytes[at++])) sites.push_back({address, true});
      continue;
    }
    const std::string_view rest = std::string_view(bytes).substr(at);
    const code::Instruction decoded = code::decode_instruction(rest, address);
    if (is_site_in_compiled_code(rest, decoded)) sites.push_back({address});
    at += decoded.length;
  }
  return sites;
}

// The frames that are not the JDK's.
std::vector<JavaActivation> program_frames_of(const HotSpot& jvm, const Thread& thread) {
  std::vector<JavaActivation> stack =
      java_stack_of(jvm, thread.tracee.registers(), kJavaFramesSearched);
  std::erase_if(stack,
                [&](const auto& frame) { return jvm.is_library(jvm.class_of(frame.method)); });
  return stack;
}

void end_ambush(Thread& thread) {
  arch::set_watchpoints(thread.tracee.id(), {});
  thread.spin_watch.addresses.clear();
}

}  // namespace

void JavaStalls::before_stretch(Thread& thread, std::string_view call) {
  if (is_in_ambush(thread)) end_ambush(thread);
  watches_pins_ = false;
  Breakpoints& process = *thread.process.breakpoints;
  if (!call.starts_with("clone") || !process.generates_code || stalls_.plan().kinds == 0) return;
  if (process.jvm == nullptr) process.jvm = HotSpotLayout::of(thread.tracee);
  if (process.jvm == nullptr) return;
  const HotSpot jvm(*process.jvm, thread.tracee);
  const std::vector<JavaActivation> frames = program_frames_of(jvm, thread);
  if (frames.empty()) return;
  if (process.java_loader == 0) stalls_.cancel_debts();
  process.java_loader = jvm.field(jvm.class_of(frames[0].method), "Klass::_class_loader_data");
}

bool JavaStalls::leaves_out(const std::string& path) {
  std::error_code error;
  return std::filesystem::exists(std::filesystem::path(path).replace_filename("server/libjvm.so"),
                                 error);
}

bool JavaStalls::covers(const Thread& thread) const {
  return thread.process.breakpoints->jvm != nullptr && has_registers_ &&
         thread.spin_watch.sites.empty();
}

bool JavaStalls::is_in_ambush(const Thread& thread) {
  return !thread.spin_watch.addresses.empty() && thread.spin_watch.sites.empty();
}

uint64_t JavaStalls::draw(uint64_t count) {
  CHECK(count > 0);
  ambush_.bits = scramble(ambush_.bits + 1);
  return below(ambush_.bits, count);
}

// Draws among the sites of a method. They precede the earlier ones, beginning at `from`.
void JavaStalls::add_sites(const HotSpot& jvm, Address method, Address blob, Address from) {
  std::vector<Watchpoint> sites = java_sites_of(jvm, method, blob);
  std::erase_if(sites, [&](const Watchpoint&) { return draw(ambush_.one_site_in) != 0; });
  std::stable_partition(sites.begin(), sites.end(),
                        [&](const Watchpoint& site) { return site.address > from; });
  ambush_.sites.insert(ambush_.sites.begin(), sites.begin(), sites.end());
}

// Begins with the methods on the stack. at_trap() adds those that the interpreter enters.
void JavaStalls::follow_calls(const HotSpot& jvm, const Thread& thread) {
  ambush_.one_site_in = kOneJavaSiteIn[draw(std::size(kOneJavaSiteIn))];
  ambush_.enters_library = draw(kEntersLibraryOneAmbushIn) == 0;
  ambush_.entries = entries_of_interpreter(jvm);
  std::vector<JavaActivation> frames = program_frames_of(jvm, thread);
  ambush_.has_seen_program = !frames.empty();
  frames.resize(std::min(frames.size(), arch::kDebugRegisters));
  for (auto frame = frames.rbegin(); frame != frames.rend(); ++frame) {
    ambush_.methods.insert(frame->method);
    add_sites(jvm, frame->method, frame->blob, frame->position);
  }
}

// Draws sites for the free registers, in the classes on the stack or those that were loaded last.
void JavaStalls::scatter_sites(const HotSpot& jvm, const Thread& thread) {
  const std::vector<JavaActivation> frames = program_frames_of(jvm, thread);
  const bool only_compiled = draw(2) == 0;
  for (size_t i = 0; i < kMaxScatteredDraws && ambush_.sites.size() < arch::kDebugRegisters; ++i) {
    std::vector<Address> methods;
    if (!frames.empty() && draw(2) == 0) {
      const Address method = frames[draw(1 + draw(frames.size()))].method;
      methods = draw(2) == 0 ? std::vector{method} : jvm.methods_of(jvm.class_of(method));
    } else {
      std::vector<Address> types;
      Address type =
          jvm.field(thread.process.breakpoints->java_loader, "ClassLoaderData::_klasses");
      for (const size_t count = 1U << draw(kMaxDoublingsOfClasses);
           type != 0 && types.size() < count; type = jvm.field(type, "Klass::_next_link"))
        types.push_back(type);
      if (!types.empty()) methods = jvm.methods_of(types[draw(types.size())]);
    }
    if (only_compiled)
      std::erase_if(methods, [&](Address method) { return jvm.blobs_of(method).empty(); });
    if (methods.empty()) continue;
    const Address method = methods[draw(methods.size())];
    const std::vector<Address> blobs = jvm.blobs_of(method);
    const std::vector<Watchpoint> sites =
        java_sites_of(jvm, method, blobs.empty() ? 0 : blobs[draw(blobs.size())]);
    if (!sites.empty()) ambush_.sites.push_back(sites[draw(sites.size())]);
  }
}

void JavaStalls::set_ambush(Thread& thread, std::string_view place) {
  CHECK(covers(thread) && !is_in_ambush(thread));
  const Breakpoints& process = *thread.process.breakpoints;
  if (process.java_loader == 0) return;
  const std::string name = fmt::format("in Java {}", place);
  const Stalls::Choice choice =
      stalls_.choose({thread.lineage, name, 1 + thread.walks / kCostAtFullOdds, kWeightOfAmbush});
  if (choice.length == Duration::zero()) return;
  ++thread.walks;
  ambush_ = {.thread = thread.id, .length = choice.length, .bits = choice.bits};
  const HotSpot jvm(*process.jvm, thread.tracee);
  if (draw(kScattersOneAmbushIn) == 0) {
    scatter_sites(jvm, thread);
  } else {
    follow_calls(jvm, thread);
  }
  set_registers(thread);
}

void JavaStalls::watch_pins(Thread& thread) {
  watches_pins_ = covers(thread) && !is_in_ambush(thread) && stalls_.applies(~0U);
  if (watches_pins_) watch(thread, pins_.watchpoints_for(thread));
}

void JavaStalls::set_registers(Thread& thread) {
  std::vector<Watchpoint> points;
  for (const Address entry : ambush_.entries) points.push_back({entry});
  points.insert(points.end(), ambush_.sites.begin(), ambush_.sites.end());
  watch(thread, std::move(points));
}

void JavaStalls::watch(Thread& thread, std::vector<Watchpoint> points) {
  points.resize(std::min(points.size(), arch::kDebugRegisters));
  std::vector<Address> addresses;
  for (const Watchpoint& point : points) addresses.push_back(point.address);
  if (addresses == thread.spin_watch.addresses) return;
  thread.spin_watch.addresses = std::move(addresses);
  if (arch::set_watchpoints(thread.tracee.id(), points)) return;
  end_ambush(thread);
  has_registers_ = false;
  kernel_.port->report(
      Limitation::kBreakpoints,
      "this machine has no debug registers, so Java stalls only near system calls");
}

std::optional<Stop> JavaStalls::at_trap(Thread& thread) {
  CHECK(is_in_ambush(thread));
  if (watches_pins_) {
    const std::optional<Stop> stop = pins_.at_trap(thread);
    if (!stop) watch(thread, pins_.watchpoints_for(thread));
    return stop;
  }
  if (ambush_.thread != thread.id || ++ambush_.traps > 2 * kMaxTrapsOfAmbush) {
    end_ambush(thread);
    return std::nullopt;
  }
  if (ambush_.traps % kTrapsPerUnitOfCost == 0) ++thread.walks;
  const Registers& registers = thread.tracee.registers();
  const Address next = registers.instruction_pointer();
  const HotSpot jvm(*thread.process.breakpoints->jvm, thread.tracee);
  if (std::ranges::count(ambush_.entries, next) > 0) {
    const Address method = method_register(registers);
    if (ambush_.methods.insert(method).second) {
      const bool is_library = jvm.is_library(jvm.class_of(method));
      ambush_.has_seen_program |= !is_library;
      if (!is_library || (ambush_.enters_library && ambush_.has_seen_program))
        add_sites(jvm, method, 0, 0);
    }
    if (ambush_.traps >= kMaxTrapsOfAmbush) {
      ambush_.entries.clear();
      scatter_sites(jvm, thread);
    }
    set_registers(thread);
    return std::nullopt;
  }
  // The JVM's own code also reads bytecodes.
  if (jvm.blob_at(next) == 0) return std::nullopt;
  // The interpreter loads the next bytecode, and only then advances its register.
  const bool is_early =
      jvm.interpreter().contains(next) &&
      std::ranges::count(thread.spin_watch.addresses, bytecode_register(registers)) == 0;
  end_ambush(thread);
  if (is_early) {
    if (const std::optional<Stop> stop = step_once(thread.tracee)) return stop;
  }
  stalls_.begin(thread, ambush_.length, "");
  // Without a call, the thread would get no other ambush.
  thread.last_call = "a stall";
  return std::nullopt;
}

}  // namespace seedbed::guest
