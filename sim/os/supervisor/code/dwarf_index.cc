// dwarf_addrdie() needs .debug_aranges, which Clang omits, and dwarf_getscopes() misses functions
// within namespaces. So this file keeps its own index.
#include "sim/os/supervisor/code/dwarf_index.h"

#include <dwarf.h>

#include <filesystem>
#include <set>

#include "sim/core/check.h"

namespace seedbed::guest::code {
namespace {

std::string_view text_attribute(Dwarf_Die die, unsigned name) {
  Dwarf_Attribute attribute;
  const char* text = dwarf_formstring(dwarf_attr_integrate(&die, name, &attribute));
  return text == nullptr ? "" : text;
}

std::string full_path(Dwarf_Die unit, const char* source) {
  const std::filesystem::path folder = text_attribute(unit, DW_AT_comp_dir);
  return (folder.is_absolute() ? folder / source : source).lexically_normal();
}

// `function`, and then those that are inlined at `address`.
std::vector<Dwarf_Die> nested_functions(Dwarf_Die function, uint64_t address) {
  std::vector<Dwarf_Die> functions{function};
  Dwarf_Die die;
  for (int status = dwarf_child(&function, &die); status == 0;) {
    const bool has_address = dwarf_haspc(&die, address) > 0;
    if (has_address && dwarf_tag(&die) == DW_TAG_inlined_subroutine) functions.push_back(die);
    status = has_address ? dwarf_child(&die, &die) : dwarf_siblingof(&die, &die);
  }
  return functions;
}

void move_to_call_site(Dwarf_Die unit, Dwarf_Die inlined, DwarfPlace& place) {
  const auto number = [&](unsigned name) {
    Dwarf_Attribute attribute;
    Dwarf_Word value = 0;
    dwarf_formudata(dwarf_attr(&inlined, name, &attribute), &value);
    return value;
  };
  Dwarf_Files* files = nullptr;
  dwarf_getsrcfiles(&unit, &files, nullptr);
  const char* source = dwarf_filesrc(files, number(DW_AT_call_file), nullptr, nullptr);
  place.file = source == nullptr ? "" : full_path(unit, source);
  place.line = static_cast<int>(number(DW_AT_call_line));
}

}  // namespace

DwarfIndex::DwarfIndex(const ElfFile& file) {
  // libdw would search the host for the file that these sections name.
  if (file.section(".gnu_debugaltlink").size() > 0 || file.section(".debug_sup").size() > 0) return;
  if (file.handle() != nullptr) dwarf_.reset(dwarf_begin_elf(file.handle(), DWARF_C_READ, nullptr));
  Dwarf_CU* unit = nullptr;
  Dwarf_Die die;
  while (dwarf_get_units(dwarf_.get(), unit, &unit, nullptr, nullptr, &die, nullptr) == 0) {
    if (die.addr != nullptr) add_ranges(die, units_);
  }
  // Of a function that several units define, the linker keeps the first.
  std::reverse(units_.begin(), units_.end());
  sort_by_begin(units_);
}

void DwarfIndex::add_ranges(Dwarf_Die die, std::vector<Scope>& scopes) {
  Dwarf_Addr base = 0;
  AddressRange range;
  for (ptrdiff_t at = 0; (at = dwarf_ranges(&die, at, &base, &range.begin, &range.end)) > 0;) {
    // Linkers move the code that they discard to the address 0 or 1.
    if (range.begin > 1 && range.begin < range.end) scopes.push_back({range, die});
  }
}

void DwarfIndex::add_functions(Dwarf_Die parent, int depth, std::vector<Scope>& functions) {
  constexpr int kMaxDepth = 64;
  CHECK(depth <= kMaxDepth);
  Dwarf_Die die;
  for (int status = dwarf_child(&parent, &die); status == 0; status = dwarf_siblingof(&die, &die)) {
    const int tag = dwarf_tag(&die);
    if (tag == DW_TAG_subprogram) add_ranges(die, functions);
    if (tag != DW_TAG_inlined_subroutine && depth < kMaxDepth)
      add_functions(die, depth + 1, functions);
  }
}

DwarfPlace DwarfIndex::place_at(uint64_t address, bool (*is_skipped)(std::string_view)) {
  const Scope* scope = find_range(units_, address);
  if (scope == nullptr) return {};
  Dwarf_Die unit = scope->die;
  DwarfPlace place;
  Dwarf_Line* line = dwarf_getsrc_die(&unit, address);
  if (const char* source = dwarf_linesrc(line, nullptr, nullptr)) {
    place.file = full_path(unit, source);
    dwarf_lineno(line, &place.line);
  }
  const auto [functions, is_new] = functions_.try_emplace(dwarf_dieoffset(&unit));
  if (is_new) {
    add_functions(unit, 0, functions->second);
    sort_by_begin(functions->second);
  }
  if (const Scope* outer = find_range(functions->second, address)) {
    std::vector<Dwarf_Die> nested = nested_functions(outer->die, address);
    for (; nested.size() > 1 && is_skipped(place.file); nested.pop_back())
      move_to_call_site(unit, nested.back(), place);
    CHECK(!nested.empty());
    const Dwarf_Die function = nested.back();
    place.is_inlined = function.addr != outer->die.addr;
    place.function = text_attribute(function, DW_AT_linkage_name);
    if (place.function.empty()) place.function = text_attribute(function, DW_AT_name);
    Dwarf_Die definition = outer->die;
    if (const char* source = dwarf_decl_file(&definition)) {
      place.definition_file = full_path(unit, source);
      dwarf_decl_line(&definition, &place.definition_line);
    }
  }
  return place;
}

void DwarfIndex::for_each_line(const LineVisitor& visit) const {
  std::set<Dwarf_Off> visited;
  for (const Scope& scope : units_) {
    Dwarf_Die unit = scope.die;
    Dwarf_Lines* rows = nullptr;
    size_t count = 0;
    if (!visited.insert(dwarf_dieoffset(&unit)).second || dwarf_srclang(&unit) == DW_LANG_Go ||
        dwarf_getsrclines(&unit, &rows, &count) != 0)
      continue;
    std::map<std::string_view, std::string> paths;
    for (size_t i = 0; i + 1 < count; ++i) {
      Dwarf_Line* row = dwarf_onesrcline(rows, i);
      AddressRange range;
      bool is_end = false;
      int line = 0;
      dwarf_lineaddr(row, &range.begin);
      dwarf_lineaddr(dwarf_onesrcline(rows, i + 1), &range.end);
      dwarf_lineendsequence(row, &is_end);
      dwarf_lineno(row, &line);
      const char* source = dwarf_linesrc(row, nullptr, nullptr);
      const Scope* owner = find_range(units_, range.begin);
      if (is_end || source == nullptr || owner == nullptr || owner->die.addr != unit.addr) continue;
      std::string& path = paths[source];
      if (path.empty()) path = full_path(unit, source);
      visit(range.begin, std::min(range.end, owner->end), path, line);
    }
  }
}

}  // namespace seedbed::guest::code
