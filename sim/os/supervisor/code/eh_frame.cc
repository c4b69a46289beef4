#include "sim/os/supervisor/code/eh_frame.h"

#include <dwarf.h>
#include <elfutils/libdw.h>

#include <map>

#include "sim/core/check.h"
#include "sim/os/supervisor/code/byte_reader.h"

namespace seedbed::guest::code {
namespace {

using namespace std::string_view_literals;

// `reader` is within the bytes of `file`. Returns 0 for an encoding that compilers do not use.
uint64_t read_encoded(const ElfFile& file, ByteReader& reader, int encoding) {
  if (reader.rest.empty()) return 0;
  const uint64_t offset = reader.rest.data() - file.bytes().data();
  CHECK(offset < file.bytes().size());
  uint64_t value = 0;
  switch (encoding & 0x0f) {
    case DW_EH_PE_absptr:
    case DW_EH_PE_udata8:
    case DW_EH_PE_sdata8: value = reader.read<uint64_t>(); break;
    case DW_EH_PE_udata4: value = reader.read<uint32_t>(); break;
    case DW_EH_PE_sdata4: value = reader.read<int32_t>(); break;
    case DW_EH_PE_uleb128: value = reader.uleb128(); break;
    default: reader.rest = {};
  }
  if (value == 0 || (encoding & 0x70) == DW_EH_PE_absptr) return value;
  return (encoding & 0x70) == DW_EH_PE_pcrel ? file.address_of(offset) + value : 0;
}

// How the entries that share a CIE encode their pointers.
struct Encodings {
  int address = DW_EH_PE_absptr;
  int exception_table = DW_EH_PE_omit;
};

std::optional<Encodings> encodings_of(const ElfFile& file, const Dwarf_CIE& cie) {
  if (cie.augmentation[0] != 'z') return std::nullopt;
  ByteReader data(
      {reinterpret_cast<const char*>(cie.augmentation_data), cie.augmentation_data_size});
  Encodings encodings;
  for (const char letter : std::string_view(cie.augmentation + 1)) {
    const int encoding = data.read<uint8_t>();
    switch (letter) {
      case 'R': encodings.address = encoding; break;
      case 'L': encodings.exception_table = encoding; break;
      case 'P': read_encoded(file, data, encoding); break;
      default: return std::nullopt;
    }
  }
  return encodings;
}

void add_landing_pads(const ElfFile& file, uint64_t exception_table, UnwindEntry& entry) {
  ByteReader table(file.bytes_at(exception_table));
  if (table.read<uint8_t>() != DW_EH_PE_omit) return;           // the pads are in another function
  if (table.read<uint8_t>() != DW_EH_PE_omit) table.uleb128();  // the offset of the types
  const int encoding = table.read<uint8_t>();
  const uint64_t size = table.uleb128();
  for (ByteReader calls(table.rest.substr(0, size)); !calls.rest.empty();) {
    read_encoded(file, calls, encoding);  // start
    read_encoded(file, calls, encoding);  // length
    const uint64_t pad = read_encoded(file, calls, encoding);
    calls.uleb128();  // action
    if (pad >= entry.size()) return;
    if (pad != 0) entry.landing_pads.push_back(entry.begin + pad);
  }
}

UnwindEntry read_entry(const ElfFile& file, const Dwarf_FDE& fde, const Encodings& encodings) {
  ByteReader reader(
      {reinterpret_cast<const char*>(fde.start), reinterpret_cast<const char*>(fde.end)});
  UnwindEntry entry;
  entry.begin = read_encoded(file, reader, encodings.address);
  entry.end = entry.begin + read_encoded(file, reader, encodings.address & 0x0f);
  const uint64_t augmentation_size = reader.uleb128();
  const std::string_view rules = bytes_from(reader.rest, augmentation_size);
  // DW_CFA_def_cfa_register rbp; DW_CFA_def_cfa rbp+16; GCC's rule for a realigned stack. A false
  // match only costs some memory sites.
  for (const std::string_view rule : {"\x0d\x06"sv, "\x0c\x06\x10"sv, "\x10\x06\x02\x76\x00"sv})
    entry.has_frame_pointer |= rules.find(rule) != std::string_view::npos;
  if (const uint64_t table = read_encoded(file, reader, encodings.exception_table))
    add_landing_pads(file, table, entry);
  return entry;
}

std::vector<UnwindEntry> read_entries(const ElfFile& file, std::string_view eh_frame) {
  Elf_Data data{.d_buf = const_cast<char*>(eh_frame.data()), .d_size = eh_frame.size()};
  std::map<Dwarf_Off, std::optional<Encodings>> cies;
  std::vector<UnwindEntry> entries;
  Dwarf_CFI_Entry record;
  for (Dwarf_Off at = 0, next = 0;
       dwarf_next_cfi(file.header().e_ident, &data, true, at, &next, &record) == 0; at = next) {
    if (dwarf_cfi_cie_p(&record)) {
      cies[at] = encodings_of(file, record.cie);
    } else if (const std::optional<Encodings>& encodings = cies[record.fde.CIE_pointer]) {
      entries.push_back(read_entry(file, record.fde, *encodings));
    }
  }
  return entries;
}

// Nothing points to the table of a static program without section headers. The table begins with
// the usual CIE, and describes the entry point.
std::vector<UnwindEntry> search_for_entries(const ElfFile& file) {
  constexpr std::string_view kUsualCie = "\x14\0\0\0\0\0\0\0\x01zR\0\x01\x78\x10"sv;
  const size_t offset = file.bytes().find(kUsualCie);
  std::vector<UnwindEntry> entries = read_entries(file, bytes_from(file.bytes(), offset));
  for (const UnwindEntry& entry : entries) {
    if (entry.begin == file.header().e_entry) return entries;
  }
  return {};
}

}  // namespace

std::vector<UnwindEntry> unwind_entries_of(const ElfFile& file) {
  if (const AddressRange section = file.section(".eh_frame"); section.size() > 0)
    return read_entries(file, file.bytes_at(section.begin).substr(0, section.size()));
  const AddressRange segment = file.segment_of_type(PT_GNU_EH_FRAME);
  if (segment.size() == 0) return search_for_entries(file);
  const std::string_view header = file.bytes_at(segment.begin);
  ByteReader pointer(bytes_from(header, 4));
  return read_entries(file,
                      file.bytes_at(read_encoded(file, pointer, value_at<uint8_t>(header, 1))));
}

}  // namespace seedbed::guest::code
