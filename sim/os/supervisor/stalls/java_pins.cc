#include "sim/os/supervisor/stalls/java_pins.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <set>
#include <utility>

#include "sim/os/supervisor/code/next_instruction.h"
#include "sim/os/supervisor/frames/java_frames.h"
#include "sim/os/supervisor/stalls/breakpoints.h"
#include "sim/os/supervisor/stalls/stall_experiment.h"

namespace seedbed::guest {
namespace {

constexpr std::string_view kMarkOfThread = "thread ";
constexpr std::string_view kMarkOfPin = " in Java at ";
constexpr size_t kFramesSearchedForPin = 256;
// A stale pointer can lead anywhere.
constexpr size_t kMaxClassesSearchedForPin = 200'000;

// 0 unless the bytecode calls a method. HotSpot rewrites some calls to 227 and 233.
uint64_t length_of_java_call(uint8_t code) {
  if (code == 185 || code == 186) return 5;
  return (code >= 182 && code <= 184) || code == 227 || code == 233 ? 3 : 0;
}

std::string name_and_signature_of(const HotSpot& jvm, Address method) {
  return jvm.name_of(method) + jvm.signature_of(method);
}

}  // namespace

// A stall in a system call or in the JDK moves to either side of the program's call.
std::vector<std::string> points_for_pin(const Thread& thread) {
  if (thread.process.breakpoints->jvm == nullptr) return {};
  const HotSpot jvm(*thread.process.breakpoints->jvm, thread.tracee);
  std::vector<std::string> points;
  const auto add = [&](const JavaActivation& frame, uint64_t distance) {
    const code::AddressRange bytecodes = jvm.bytecodes_of(frame.method);
    if (frame.blob != 0 || !bytecodes.contains(frame.position + distance)) return;
    points.push_back(fmt::format("{}{}{}{}.{}+{}", kMarkOfThread, thread.lineage, kMarkOfPin,
                                 jvm.name_of_class(jvm.class_of(frame.method)),
                                 name_and_signature_of(jvm, frame.method),
                                 frame.position + distance - bytecodes.begin));
  };
  const Registers& registers = thread.tracee.registers();
  const std::vector<JavaActivation> stack = java_stack_of(jvm, registers, kFramesSearchedForPin);
  const auto own = std::ranges::find_if(
      stack, [&](const auto& frame) { return !jvm.is_library(jvm.class_of(frame.method)); });
  if (!stack.empty() && jvm.interpreter().contains(registers.instruction_pointer())) {
    add(stack.front(), 0);
    if (own == stack.begin()) return points;
  }
  if (own == stack.end()) return points;
  if (const uint64_t length = length_of_java_call(jvm.memory.value<uint8_t>(own->position)))
    add(*own, length);
  add(*own, 0);
  return points;
}

void JavaPins::read_script() {
  const std::vector<std::string> listed = kernel_.port->listed_stall_points();
  for (const std::string& point : std::set(listed.begin(), listed.end())) {
    const size_t mark = point.find(kMarkOfPin);
    if (!point.starts_with(kMarkOfThread) || mark == std::string::npos ||
        mark < kMarkOfThread.size())
      continue;
    const std::string site = point.substr(mark + kMarkOfPin.size());
    const size_t dot = site.rfind('.');
    const size_t plus = site.rfind('+');
    if (plus == std::string::npos || dot >= plus) continue;
    pins_.push_back({.thread = point.substr(kMarkOfThread.size(), mark - kMarkOfThread.size()),
                     .place = point.substr(mark + 1),
                     .class_name = site.substr(0, dot),
                     .method = site.substr(dot + 1, plus - dot - 1),
                     .index = std::strtoull(site.c_str() + plus + 1, nullptr, 10)});
  }
}

// A loader lists its newest class first.
void JavaPins::find_class(const HotSpot& jvm, Pin& pin) {
  size_t steps = 0;
  for (Address loader = jvm.field(0, "ClassLoaderDataGraph::_head");
       loader != 0 && pin.type == 0 && ++steps < kMaxClassesSearchedForPin;
       loader = jvm.field(loader, "ClassLoaderData::_next")) {
    Address type = jvm.field(loader, "ClassLoaderData::_klasses");
    for (const Address known = std::exchange(pin.newest_classes[loader], type);
         type != known && type != 0 && ++steps < kMaxClassesSearchedForPin;
         type = jvm.field(type, "Klass::_next_link")) {
      if (jvm.name_of_class(type) == pin.class_name) pin.type = type;
    }
  }
}

// A thread can load a class and run it without a system call in between. So the register first
// watches the program's `loader` for the class, and then the class for its methods.
Address JavaPins::address_to_watch(const HotSpot& jvm, Address loader, Pin& pin) {
  if (pin.bytecode != 0) return pin.bytecode;
  if (pin.type == 0) find_class(jvm, pin);
  if (pin.type == 0) return loader + jvm.number("ClassLoaderData::_klasses");
  const std::vector<Address> methods = jvm.methods_of(pin.type);
  if (methods.empty()) return pin.type + jvm.number("InstanceKlass::_methods");
  for (const Address method : methods) {
    const code::AddressRange bytecodes = jvm.bytecodes_of(method);
    if (pin.index < bytecodes.size() && name_and_signature_of(jvm, method) == pin.method)
      return pin.bytecode = bytecodes.begin + pin.index;
  }
  pin.visits = StallExperiment::kMaxVisitsOfPin;  // the class has changed since the recording
  return 0;
}

std::vector<Watchpoint> JavaPins::watchpoints_for(const Thread& thread) {
  const Breakpoints& process = *thread.process.breakpoints;
  if (process.java_loader == 0) return {};
  if (!std::exchange(has_read_script_, true)) read_script();
  const HotSpot jvm(*process.jvm, thread.tracee);
  std::vector<Watchpoint> points;
  for (Pin& pin : pins_) {
    if (pin.thread != thread.lineage || pin.visits >= StallExperiment::kMaxVisitsOfPin) continue;
    if (const Address address = address_to_watch(jvm, process.java_loader, pin))
      points.push_back({address, true});
  }
  return points;
}

JavaPins::Pin* JavaPins::pin_at_bytecode_of(const Thread& thread) {
  const Address current = bytecode_register(thread.tracee.registers());
  const auto pin = std::ranges::find_if(pins_, [&](const Pin& one) {
    return one.thread == thread.lineage && one.bytecode != 0 && one.bytecode == current;
  });
  return pin == pins_.end() ? nullptr : &*pin;
}

std::optional<Stop> JavaPins::at_trap(Thread& thread) {
  const Address next = thread.tracee.registers().instruction_pointer();
  if (!HotSpot(*thread.process.breakpoints->jvm, thread.tracee).interpreter().contains(next))
    return std::nullopt;
  // The interpreter loads the next bytecode, and only then advances its register.
  if (pin_at_bytecode_of(thread) == nullptr) {
    if (const std::optional<Stop> stop = step_once(thread.tracee)) return stop;
  }
  Pin* const pin = pin_at_bytecode_of(thread);
  if (pin == nullptr) return std::nullopt;
  ++pin->visits;
  const Duration length =
      stalls_.choose({.thread = thread.lineage, .place = pin->place, .weight = 0}).length;
  if (length > Duration::zero()) stalls_.begin(thread, length, "");
  return std::nullopt;
}

}  // namespace seedbed::guest
