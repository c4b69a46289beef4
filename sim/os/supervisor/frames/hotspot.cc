#include "sim/os/supervisor/frames/hotspot.h"

#include <algorithm>
#include <cstdlib>

#include "sim/os/supervisor/code/call_stack.h"
#include "sim/os/supervisor/trace/code_mappings.h"

namespace seedbed::guest {
namespace {

// Bounds every list, since a stale pointer can lead anywhere.
constexpr uint32_t kMaxHotSpotEntries = 1 << 14;
constexpr size_t kMaxInlinedJavaCalls = 32;
constexpr size_t kMaxBlobsOfLoops = 32;
constexpr uint16_t kMaxJavaNameBytes = 200;

// What an older or a newer JVM may lack. Without the tables of scopes, only lines are missing.
constexpr std::string_view kNeededOfHotSpot[] = {"AbstractInterpreter::_code",
                                                 "CodeCache::_heaps",
                                                 "ConstantPool::_source_file_name_index",
                                                 "JavaFrameAnchor::_last_Java_fp",
                                                 "JavaThread::_stack_base",
                                                 "Klass::_next_link",
                                                 "Method::_i2i_entry",
                                                 "ThreadsSMRSupport::_java_thread_list",
                                                 "nmethod::_method",
                                                 "nmethod::_stub_offset"};

// Fields have moved between these types and their bases.
std::string newest_hotspot_type(const std::string& type) {
  return type == "CompiledMethod" ? "nmethod" : type == "Thread" ? "JavaThread" : type;
}

HotSpotLayout read_hotspot_layout(const ProcessMemory& memory, const Frame& library) {
  const auto exported = [&](const std::string& name) {
    return memory.word(exported_variable(library, "gHotSpotVM" + name));
  };
  HotSpotLayout layout;
  const uint64_t type_name = exported("StructEntryTypeNameOffset");
  const uint64_t field_name = exported("StructEntryFieldNameOffset");
  const uint64_t is_static = exported("StructEntryIsStaticOffset");
  const uint64_t offset = exported("StructEntryOffsetOffset");
  const uint64_t address = exported("StructEntryAddressOffset");
  const auto for_each_row = [&](const std::string& table, uint64_t name, const auto& use) {
    const uint64_t stride = exported(table + "EntryArrayStride");
    Address row = exported(table + "s");
    for (uint32_t i = 0; i < kMaxHotSpotEntries && memory.word(row + name) != 0; ++i, row += stride)
      use(row, memory.c_string(memory.word(row + name)));
  };
  for_each_row("Struct", type_name, [&](Address row, const std::string& type) {
    const std::string field = memory.c_string(memory.word(row + field_name));
    layout.numbers[newest_hotspot_type(type) + "::" + field] =
        memory.word(row + (memory.value<int32_t>(row + is_static) != 0 ? address : offset));
  });
  const uint64_t size = exported("TypeEntrySizeOffset");
  for_each_row("Type", exported("TypeEntryTypeNameOffset"),
               [&](Address row, const std::string& type) {
                 layout.numbers[type] = memory.word(row + size);
               });
  return layout;
}

}  // namespace

std::shared_ptr<const HotSpotLayout> HotSpotLayout::of(const Tracee& tracee) {
  for (const CodeMapping& mapping : code_mappings_of(tracee.id())) {
    // The first page of a mapping can also belong to the segment before it.
    const uint64_t middle = (mapping.end - mapping.begin) / 2;
    const Frame library{mapping.path, mapping.offset + middle, mapping.begin + middle};
    if (exported_variable(library, "gHotSpotVMStructs") == 0) continue;
    HotSpotLayout layout = read_hotspot_layout(ProcessMemory(tracee), library);
    const auto is_described = [&](std::string_view name) { return layout.numbers.contains(name); };
    if (std::ranges::all_of(kNeededOfHotSpot, is_described))
      return std::make_shared<HotSpotLayout>(std::move(layout));
  }
  return nullptr;
}

uint64_t HotSpot::number(std::string_view name) const {
  const auto found = layout_.numbers.find(name);
  return found == layout_.numbers.end() ? 0 : found->second;
}

Address HotSpot::constants_of(Address method) const {
  return field(field(method, "Method::_constMethod"), "ConstMethod::_constants");
}

Address HotSpot::class_of(Address method) const {
  return field(constants_of(method), "ConstantPool::_pool_holder");
}

std::vector<Address> HotSpot::methods_of(Address type) const {
  const Address array = field(type, "InstanceKlass::_methods");
  std::vector<Address> methods;
  const auto count = std::min(field<uint32_t>(array, "Array<int>::_length"), kMaxHotSpotEntries);
  for (uint32_t i = 0; i < count; ++i)
    methods.push_back(field(array + i * sizeof(Address), "Array<Method*>::_data"));
  // A class of arrays has no such field.
  if (!methods.empty() && class_of(methods.front()) != type) methods.clear();
  return methods;
}

std::string HotSpot::symbol(Address symbol) const {
  const auto length = field<uint16_t>(symbol, "Symbol::_length");
  return length > kMaxJavaNameBytes ? "" : memory.bytes(symbol + number("Symbol::_body"), length);
}

std::string HotSpot::constant(Address constants, uint16_t index) const {
  if (index == 0 || index >= field<int32_t>(constants, "ConstantPool::_length")) return "";
  return symbol(memory.word(constants + number("ConstantPool") + index * sizeof(Address)));
}

std::string HotSpot::name_of(Address method) const {
  return constant(constants_of(method), field<uint16_t>(field(method, "Method::_constMethod"),
                                                        "ConstMethod::_name_index"));
}

std::string HotSpot::signature_of(Address method) const {
  return constant(constants_of(method), field<uint16_t>(field(method, "Method::_constMethod"),
                                                        "ConstMethod::_signature_index"));
}

std::string HotSpot::name_of_class(Address type) const {
  std::string name = symbol(field(type, "Klass::_name"));
  std::ranges::replace(name, '/', '.');
  return name;
}

bool HotSpot::is_library(Address type) const {
  constexpr std::string_view kPackages[] = {"java/", "javax/", "jdk/", "sun/", "com/sun/"};
  const std::string name = symbol(field(type, "Klass::_name"));
  // The classes that the JVM makes for lambdas have an address in their names, after a plus sign.
  return name.empty() || name.find('+') != std::string::npos ||
         std::ranges::any_of(kPackages, [&](auto package) { return name.starts_with(package); });
}

code::AddressRange HotSpot::bytecodes_of(Address method) const {
  const Address fixed = field(method, "Method::_constMethod");
  const Address begin = fixed + number("ConstMethod");
  return {begin, begin + field<uint16_t>(fixed, "ConstMethod::_code_size")};
}

// UNSIGNED5 of Pack200. From JDK 20 on, it avoids bytes that are zero.
uint32_t HotSpot::read_compressed(Address& at) const {
  constexpr uint32_t kFirstByteWithMore = 192;
  const uint32_t excluded = field<int32_t>(0, "Abstract_VM_Version::_vm_major_version") >= 20;
  uint32_t sum = 0;
  for (uint32_t shift = 0, byte = kFirstByteWithMore; byte >= kFirstByteWithMore && shift <= 24;
       shift += 6) {
    byte = memory.value<uint8_t>(at++);
    sum += (byte - excluded) << shift;
  }
  return sum;
}

// The table follows the bytecodes. See HotSpot's CompressedLineNumberReadStream.
int HotSpot::line_of(Address method, int64_t index) const {
  constexpr uint8_t kHasLines = 1;
  constexpr uint8_t kLongForm = 0xff;
  const char* const flags =
      has("ConstMethod::_flags") ? "ConstMethod::_flags" : "ConstMethod::_flags._flags";
  if ((field<uint8_t>(field(method, "Method::_constMethod"), flags) & kHasLines) == 0) return 0;
  Address at = bytecodes_of(method).end;
  const auto read_signed = [&] {
    const int64_t value = read_compressed(at);
    return (value >> 1) ^ -(value & 1);
  };
  std::pair<int64_t, int64_t> entry;  // a position and its line
  std::pair<int64_t, int64_t> best;
  for (uint32_t i = 0; i < kMaxHotSpotEntries; ++i) {
    const auto byte = memory.value<uint8_t>(at++);
    if (byte == 0) break;
    entry.first += byte == kLongForm ? read_signed() : byte >> 3;
    entry.second += byte == kLongForm ? read_signed() : byte & 7;
    if (entry.first <= index && entry.first >= best.first) best = entry;
  }
  return static_cast<int>(best.second);
}

ScriptFrame HotSpot::frame_at(Address method, int64_t index) const {
  const Address constants = constants_of(method);
  const std::string name = name_of(method);
  const std::string file =
      constant(constants, field<uint16_t>(constants, "ConstantPool::_source_file_name_index"));
  return {.function = name_of_class(class_of(method)) + "." + name,
          .file = file,
          .line = line_of(method, index),
          .is_library = name.empty() || is_library(class_of(method))};
}

code::AddressRange HotSpot::interpreter() const {
  const Address queue = field(0, "AbstractInterpreter::_code");
  const Address begin = field(queue, "StubQueue::_stub_buffer");
  return {begin, begin + field<uint32_t>(queue, "StubQueue::_buffer_limit")};
}

// A heap has a byte for each segment, which says how far to go back towards the start of its block.
Address HotSpot::blob_at(Address address) const {
  constexpr uint8_t kFreeSegment = 0xff;
  const Address heaps = field(0, "CodeCache::_heaps");
  for (uint32_t i = 0; i < field<uint8_t>(heaps, "GrowableArrayBase::_len"); ++i) {
    const Address heap =
        memory.word(field(heaps, "GrowableArray<int>::_data") + i * sizeof(Address));
    const Address space = heap + number("CodeHeap::_memory");
    const Address low = field(space, "VirtualSpace::_low");
    if (address < low || address >= field(space, "VirtualSpace::_high")) continue;
    const Address map = field(heap + number("CodeHeap::_segmap"), "VirtualSpace::_low");
    const int shift = field<uint8_t>(heap, "CodeHeap::_log2_segment_size") & 63;
    uint64_t segment = (address - low) >> shift;
    while (const auto distance = memory.value<uint8_t>(map + segment)) {
      if (distance == kFreeSegment || distance > segment) return 0;
      segment -= distance;
    }
    return low + (segment << shift) + number("HeapBlock");
  }
  return 0;
}

Address HotSpot::method_of(Address blob) const {
  const bool is_method = memory.c_string(field(blob, "CodeBlob::_name")).ends_with("nmethod");
  return is_method ? field(blob, "nmethod::_method") : 0;
}

std::vector<Address> HotSpot::blobs_of(Address method) const {
  std::vector<Address> blobs;
  if (const Address blob = field(method, "Method::_code")) blobs.push_back(blob);
  Address loop = field(class_of(method), "InstanceKlass::_osr_nmethods_head");
  for (size_t i = 0; loop != 0 && i < kMaxBlobsOfLoops; ++i) {
    if (method_of(loop) == method) blobs.push_back(loop);
    loop = field(loop, "nmethod::_osr_link");
  }
  return blobs;
}

code::AddressRange HotSpot::instructions_of(Address blob) const {
  const Address begin = has("CodeBlob::_code_begin")
                            ? field(blob, "CodeBlob::_code_begin")
                            : blob + field<uint32_t>(blob, "CodeBlob::_code_offset");
  return {begin, std::max(begin, blob + field<uint32_t>(blob, "nmethod::_stub_offset"))};
}

HotSpot::Scopes HotSpot::scopes_of(Address blob) const {
  const auto offset = [&](std::string_view name) { return field<uint32_t>(blob, name); };
  if (has("nmethod::_scopes_data_begin")) {
    return {{blob + offset("nmethod::_scopes_pcs_offset"),
             blob + offset("nmethod::_dependencies_offset")},
            field(blob, "nmethod::_scopes_data_begin"),
            blob + offset("nmethod::_metadata_offset")};
  }
  if (!has("CodeBlob::_mutable_data")) return {};
  const Address data = field(blob, "nmethod::_immutable_data");
  const Address chains = data + offset("nmethod::_scopes_data_offset");
  return {{data + offset("nmethod::_scopes_pcs_offset"), chains},
          chains,
          field(blob, "CodeBlob::_mutable_data") + offset("CodeBlob::_relocation_size")};
}

// The compilers record only calls, safepoints and instructions that may fault.
std::vector<ScriptFrame> HotSpot::frames_at(Address blob, Address address) const {
  const Scopes scopes = scopes_of(blob);
  const auto goal = static_cast<int64_t>(address - instructions_of(blob).begin);
  int64_t least_distance = INT64_MAX;
  uint32_t link = 0;
  Address place = scopes.places.begin;
  for (uint32_t i = 0; i < kMaxHotSpotEntries && place < scopes.places.end; ++i) {
    const int64_t distance = std::abs(field<int32_t>(place, "PcDesc::_pc_offset") - goal);
    const auto first_link = field<uint32_t>(place, "PcDesc::_scope_decode_offset");
    if (first_link != 0 && distance < least_distance) {
      least_distance = distance;
      link = first_link;
    }
    place += number("PcDesc");
  }
  std::vector<ScriptFrame> frames;
  Address method = 0;
  while (link != 0 && frames.size() < kMaxInlinedJavaCalls) {
    Address at = scopes.chains + link;
    link = read_compressed(at);
    method = memory.word(scopes.methods + (read_compressed(at) - 1) * sizeof(Address));
    // The position -1 is the method's entry.
    frames.push_back(frame_at(method, std::max<int64_t>(read_compressed(at), 1) - 1));
    frames.back().is_exact = least_distance == 0;
  }
  if (method == method_of(blob)) return frames;
  ScriptFrame first_line = frame_at(method_of(blob), 0);
  first_line.is_exact = false;
  return {first_line};
}

}  // namespace seedbed::guest
