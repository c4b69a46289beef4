#include "sim/os/supervisor/processor/queries.h"

#include <elf.h>

#include <functional>
#include <string_view>
#include <vector>

#include "sim/os/supervisor/code/binary.h"
#include "sim/os/supervisor/code/eh_frame.h"
#include "sim/os/supervisor/code/instruction.h"
#include "sim/os/supervisor/processor/virtual_processor.h"

namespace seedbed::guest {
namespace {

struct QueryForm {
  std::string_view original;
  std::string_view trapped;  // differs in the last byte
};
constexpr QueryForm kCpuid{"\x0f\xa2", "\x0f\x06"};           // becomes clts
constexpr QueryForm kXgetbv{"\x0f\x01\xd0", "\x0f\x01\xd1"};  // becomes xsetbv

// The numbers of registers in DWARF.
enum QueryRegister : uint8_t { kEax, kEdx, kEcx, kEbx };

// The addresses at which the code has the bytes of a query, perhaps within another instruction.
std::vector<uint64_t> addresses_like_queries(const code::ElfFile& file) {
  std::vector<uint64_t> addresses;
  for (const Elf64_Phdr& segment : file.loaded_segments()) {
    if ((segment.p_flags & (PF_X | PF_W)) != PF_X) continue;
    const std::string_view bytes = file.bytes_of(segment);
    for (const std::string_view query : {kCpuid.original, kXgetbv.original}) {
      // The last byte is much rarer than the first.
      const size_t last = query.size() - 1;
      for (size_t at = last; (at = bytes.find(query.back(), at)) != std::string_view::npos; ++at) {
        if (bytes.substr(at - last, query.size()) == query)
          addresses.push_back(segment.p_vaddr + at - last);
      }
    }
  }
  return addresses;
}

std::vector<code::AddressRange> ranges_of_functions(code::Binary& binary) {
  std::vector<code::AddressRange> functions;
  for (const code::UnwindEntry& entry : code::unwind_entries_of(binary.file))
    functions.push_back({entry.begin, entry.end});
  for (const code::GoFunction& function : binary.go().functions())
    functions.push_back({function.begin, function.end});
  code::sort_by_begin(functions);
  return functions;
}

// Decodes from `entry`, and gives up at bytes that may be data.
bool begins_instruction(const code::ElfFile& file, uint64_t entry, uint64_t address) {
  while (entry < address) {
    const code::Instruction instruction = code::decode_instruction(file.bytes_at(entry), entry);
    if (!instruction.is_plausible) return false;
    entry += instruction.length;
  }
  return entry == address;
}

std::vector<code::ChangedByte> find_queries(code::Binary& binary) {
  const code::ElfFile& file = binary.file;
  const std::vector<uint64_t> addresses = addresses_like_queries(file);
  if (addresses.empty()) return {};
  const std::vector<code::AddressRange> functions = ranges_of_functions(binary);
  std::vector<code::ChangedByte> changes;
  for (const uint64_t address : addresses) {
    const code::AddressRange* const function = code::find_range(functions, address);
    if (function == nullptr || !begins_instruction(file, function->begin, address)) continue;
    const QueryForm& form = file.bytes_at(address).starts_with(kCpuid.original) ? kCpuid : kXgetbv;
    if (const auto offset = file.offset_of_code({address, address + form.original.size()}))
      changes.push_back({*offset + form.original.size() - 1, form.trapped.back()});
  }
  return changes;
}

// Visits the changes of the file from `offset` on, each with its distance from there.
void for_each_query_change(const std::string& path, uint64_t offset, uint64_t size,
                           const std::function<void(uint64_t, char)>& visit) {
  code::with_binary(path, [&](code::Binary& binary) {
    if (!binary.trapped_queries) binary.trapped_queries = find_queries(binary);
    for (const code::ChangedByte& change : *binary.trapped_queries) {
      if (change.offset >= offset && change.offset - offset < size)
        visit(change.offset - offset, change.value);
    }
  });
}

}  // namespace

void trap_queries(const Tracee& tracee, const CodeMapping& mapping) {
  if (mapping.path.empty() || mapping.may_change) return;
  for_each_query_change(
      mapping.path, mapping.offset, mapping.end - mapping.begin,
      [&](uint64_t distance, char value) { tracee.write_code(mapping.begin + distance, value); });
}

std::string with_trapped_queries(std::string bytes, const std::string& path, uint64_t offset) {
  for_each_query_change(path, offset, bytes.size(),
                        [&](uint64_t distance, char value) { bytes[distance] = value; });
  return bytes;
}

bool answer_query(Tracee& tracee) {
  const Address place = tracee.registers().instruction_pointer();
  const std::string bytes = tracee.read_available(place, kXgetbv.trapped.size());
  const bool is_xgetbv = bytes == kXgetbv.trapped;
  if (!is_xgetbv && !bytes.starts_with(kCpuid.trapped) && !bytes.starts_with(kCpuid.original))
    return false;
  Registers& registers = tracee.change_registers();
  if (is_xgetbv) {
    registers.set_by_dwarf_number(kEax, virtual_register_kinds());
    registers.set_by_dwarf_number(kEdx, 0);
  } else {
    const arch::CpuidResult result =
        virtual_cpuid(static_cast<uint32_t>(registers.by_dwarf_number(kEax)),
                      static_cast<uint32_t>(registers.by_dwarf_number(kEcx)));
    registers.set_by_dwarf_number(kEax, result.eax);
    registers.set_by_dwarf_number(kEbx, result.ebx);
    registers.set_by_dwarf_number(kEcx, result.ecx);
    registers.set_by_dwarf_number(kEdx, result.edx);
  }
  registers.set_instruction_pointer(place + (is_xgetbv ? kXgetbv : kCpuid).trapped.size());
  return true;
}

}  // namespace seedbed::guest
