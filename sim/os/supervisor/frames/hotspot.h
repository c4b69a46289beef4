// HotSpot: reads the classes, methods and compiled code of a stopped JVM. The JVM describes its own
// structures for debuggers, in gHotSpotVMStructs. Addresses that point to anything else give zeros
// and empty lists.
//
//   const HotSpot jvm(*HotSpotLayout::of(tracee), tracee);
//   print(jvm.frame_at(method, 0).text());    // "Shop.sell at Shop.java:31"
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/supervisor/code/address_range.h"
#include "sim/os/supervisor/frames/process_memory.h"
#include "sim/os/supervisor/frames/script_frame.h"

namespace seedbed::guest {

struct HotSpotLayout {
  // Null unless the process has loaded a HotSpot that describes all that Seedbed reads.
  static std::shared_ptr<const HotSpotLayout> of(const Tracee& tracee);

  // "Type::_field" has the field's offset, or its address if it is static. "Type" has a size.
  std::map<std::string, uint64_t, std::less<>> numbers;
};

// It must not be used after a thread has run.
class HotSpot {
 public:
  HotSpot(const HotSpotLayout& layout, const Tracee& tracee) : memory(tracee), layout_(layout) {}

  // These take the names of HotSpotLayout. The `object` of a static field is 0.
  bool has(std::string_view name) const { return layout_.numbers.contains(name); }
  uint64_t number(std::string_view name) const;
  template <class T = Address>
  T field(Address object, std::string_view name) const {
    return memory.value<T>(object + number(name));
  }

  Address class_of(Address method) const;
  std::vector<Address> methods_of(Address type) const;
  std::string name_of(Address method) const;
  std::string signature_of(Address method) const;  // "(I)V"
  std::string name_of_class(Address type) const;   // with its package
  // True for the classes of the JDK, for those that it generates, and for what is no class.
  bool is_library(Address type) const;
  code::AddressRange bytecodes_of(Address method) const;
  // `index` is a position in the method's bytecodes. A negative one has no line.
  ScriptFrame frame_at(Address method, int64_t index) const;

  code::AddressRange interpreter() const;
  // The CodeBlob that holds the instruction at `address`; 0 if there is none.
  Address blob_at(Address address) const;
  // The method that has been compiled into `blob`; 0 for any other blob.
  Address method_of(Address blob) const;
  // The blobs that new calls of `method` use, and those that its loops can change to.
  std::vector<Address> blobs_of(Address method) const;
  code::AddressRange instructions_of(Address blob) const;
  // The calls at the instruction `address` of a compiled method, the innermost inlined one first.
  std::vector<ScriptFrame> frames_at(Address blob, Address address) const;

  const ProcessMemory memory;

 private:
  // The tables that map a compiled method's instructions to bytecodes.
  struct Scopes {
    code::AddressRange places;  // of the type PcDesc
    Address chains = 0;         // compressed: each link has its caller, a method and a position
    Address methods = 0;
  };

  Address constants_of(Address method) const;
  std::string symbol(Address symbol) const;
  std::string constant(Address constants, uint16_t index) const;
  uint32_t read_compressed(Address& at) const;
  int line_of(Address method, int64_t index) const;
  Scopes scopes_of(Address blob) const;

  const HotSpotLayout& layout_;
};

}  // namespace seedbed::guest
