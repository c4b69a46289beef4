// The ScriptFunctions of HotSpot. Where a thread enters a method depends on its state:
//
//   compiled                      at the first instruction of its code, unless it is inlined
//   interpreted                   when the interpreter reads its first bytecode
//   interpreted and synchronized  when the caller reads its entry, since it takes the monitor
//                                 before its first bytecode, and would then keep other threads out
#include <algorithm>
#include <utility>

#include "sim/os/supervisor/frames/java_frames.h"
#include "sim/os/supervisor/frames/script_functions.h"

namespace seedbed::guest {
namespace {

// A stale pointer can lead anywhere.
constexpr size_t kMaxLoadedClasses = 200'000;
constexpr uint16_t kSynchronizedFlag = 0x20;  // ACC_SYNCHRONIZED of the JVM specification

std::vector<ScriptFunction> list_java_methods(const HotSpot& jvm) {
  std::vector<ScriptFunction> methods;
  size_t steps = 0;
  for (Address loader = jvm.field(0, "ClassLoaderDataGraph::_head");
       loader != 0 && ++steps < kMaxLoadedClasses;
       loader = jvm.field(loader, "ClassLoaderData::_next")) {
    for (Address type = jvm.field(loader, "ClassLoaderData::_klasses");
         type != 0 && ++steps < kMaxLoadedClasses; type = jvm.field(type, "Klass::_next_link")) {
      if (jvm.is_library(type)) continue;
      const std::string prefix = jvm.name_of_class(type) + ".";
      for (const Address method : jvm.methods_of(type)) {
        const std::string name = jvm.name_of(method);
        if (!name.empty() && name != "<clinit>" && jvm.bytecodes_of(method).size() > 0)
          methods.push_back({prefix + name, method});
      }
    }
  }
  return methods;
}

bool is_compiled(const HotSpot& jvm, Address method) {
  return jvm.field(method, "Method::_code") != 0;
}

bool is_synchronized(const HotSpot& jvm, Address method) {
  return (jvm.field<uint16_t>(method, "Method::_access_flags") & kSynchronizedFlag) != 0;
}

class JavaFunctions final : public ScriptFunctions {
 public:
  JavaFunctions(const Tracee& tracee, std::shared_ptr<const HotSpotLayout> layout)
      : ScriptFunctions(list_java_methods(HotSpot(*layout, tracee))), layout_(std::move(layout)) {}

  Watchpoint watchpoint_of(const Tracee& tracee, const ScriptFunction& function) const override {
    const HotSpot jvm(*layout_, tracee);
    const Address method = function.address;
    if (is_compiled(jvm, method)) return {jvm.field(method, "Method::_from_compiled_entry")};
    if (is_synchronized(jvm, method))
      return {method + jvm.number("Method::_from_interpreted_entry"), true};
    return {jvm.bytecodes_of(method).begin, true};
  }

  // The JVM's own code also reads bytecodes and entries.
  Entry entry_into(const Tracee& tracee, const ScriptFunction& function) const override {
    const HotSpot jvm(*layout_, tracee);
    const Address method = function.address;
    const Registers& registers = tracee.registers();
    const Address next = registers.instruction_pointer();
    if (is_compiled(jvm, method)) {
      const bool enters = next == jvm.field(method, "Method::_from_compiled_entry");
      return enters ? Entry::kWithoutStack : Entry::kNone;
    }
    const bool enters = is_synchronized(jvm, method)
                            ? method_register(registers) == method
                            : bytecode_register(registers) == jvm.bytecodes_of(method).begin;
    return enters && jvm.interpreter().contains(next) ? Entry::kWithStack : Entry::kNone;
  }

  bool has_global_lock() const override { return false; }

  // The interpreter counts calls, unless it never compiles. A compiled method counts as busy.
  std::vector<uint64_t> call_counts(const Tracee& tracee) const override {
    const HotSpot jvm(*layout_, tracee);
    const uint64_t ever_changing = tracee.registers().hash();
    std::vector<uint64_t> counts;
    counts.reserve(all().size());
    for (const ScriptFunction& method : all()) {
      const Address counters = jvm.field(method.address, "Method::_method_counters");
      counts.push_back(is_compiled(jvm, method.address) ? ever_changing
                       : counters == 0
                           ? 0
                           : jvm.field<uint32_t>(counters, "MethodCounters::_invocation_counter"));
    }
    return counts;
  }

 private:
  std::shared_ptr<const HotSpotLayout> layout_;
};

}  // namespace

std::shared_ptr<const ScriptFunctions> java_functions_of(
    const Tracee& tracee, std::shared_ptr<const HotSpotLayout> layout) {
  return std::make_shared<JavaFunctions>(tracee, std::move(layout));
}

}  // namespace seedbed::guest
