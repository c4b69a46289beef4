#include "sim/os/supervisor/code/functions.h"

#include <algorithm>
#include <utility>

#include "sim/os/supervisor/code/byte_reader.h"
#include "sim/os/supervisor/code/runtime_files.h"

namespace seedbed::guest::code {
namespace {

std::vector<Function> go_functions(const GoTable& go) {
  const auto folder_of = [&](const GoFunction& function) {
    const std::string_view path = go.file_at(function, function.begin);
    return path.substr(0, path.rfind('/'));
  };
  // The runtime also defines functions in the name of other packages, such as time.Sleep.
  std::optional<std::string_view> runtime_folder;
  for (const GoFunction& function : go.functions()) {
    if (go.name_of(function) == "runtime.main") runtime_folder = folder_of(function);
  }
  std::vector<Function> functions;
  for (const GoFunction& entry : go.functions()) {
    const std::string_view name = go.name_of(entry);
    const auto is_in = [&](std::string_view package) {
      return name.find(package) != std::string_view::npos;
    };
    const bool is_marker = name.starts_with("go:text");
    if (is_marker || std::ranges::any_of(go_runtime().packages_without_breakpoints, is_in))
      continue;
    Function& function = functions.emplace_back();
    function.begin = entry.begin;
    function.end = entry.end;
    function.has_frame_pointer = true;
    function.landing_pads = {GoTable::recovery_address(entry)};
    function.is_go = true;
    function.is_runtime = is_go_runtime_function(name) || folder_of(entry) == runtime_folder;
  }
  return functions;
}

}  // namespace

std::vector<Function> functions_of(const ElfFile& file, const GoTable& go) {
  std::vector<Function> candidates = go_functions(go);
  const bool is_runtime = is_runtime_library(file.soname()) ||
                          runtime_in(file, KnownRuntime::Code::kNoStalls) != nullptr;
  const AddressRange stubs[] = {file.section(".plt"), file.section(".plt.got"),
                                file.section(".plt.sec")};
  for (UnwindEntry& entry : unwind_entries_of(file)) {
    const auto has_entry = [&](const AddressRange& range) { return range.contains(entry.begin); };
    if (std::any_of(std::begin(stubs), std::end(stubs), has_entry)) continue;
    candidates.push_back({std::move(entry)});
    candidates.back().is_runtime = is_runtime;
  }
  sort_by_begin(candidates);
  std::vector<Function> functions;
  for (Function& function : candidates) {
    const bool overlaps = !functions.empty() && function.begin < functions.back().end;
    if (!overlaps && file.offset_of_code(function)) functions.push_back(std::move(function));
  }
  for (const Symbol& symbol : file.function_symbols()) {
    const Function* found = find_range(functions, symbol.begin);
    if (found == nullptr || found->is_go) continue;
    Function& function = functions[found - functions.data()];
    function.is_runtime |= is_runtime_symbol(symbol.name);
    function.is_cold_part |= symbol.name.ends_with(".cold");
  }
  return functions;
}

Callees::Callees(const ElfFile& file, const GoTable& go) : file_(file) {
  const auto add = [&](uint64_t address, Role role) {
    if (role != Role::kOther) roles_.emplace(address, role);
  };
  for (const GoFunction& function : go.functions())
    add(function.begin, role_of_go_function(go.name_of(function)));
  for (const Symbol& symbol : file.function_symbols())
    add(symbol.begin, role_of_symbol(symbol.name));
  for (const Relocation& slot : file.relocations()) {
    if (!slot.symbol.empty()) add(slot.begin, role_of_symbol(slot.symbol));
  }
}

Role Callees::role_at(uint64_t address) const {
  if (const auto known = roles_.find(address); known != roles_.end()) return known->second;
  const std::string_view bytes = file_.bytes_at(address);
  uint64_t at = bytes.starts_with("\xf3\x0f\x1e\xfa") ? 4 : 0;  // endbr64
  // A function that pops its return address takes the bytes after the call as its argument.
  if ((value_at<uint8_t>(bytes, at) & 0xf8) == 0x58) return Role::kNoReturn;
  if (value_at<uint16_t>(bytes, at) == 0xbb41) at += 6;              // mov r11d, in the PLT of mold
  if (value_at<uint8_t>(bytes, at) == 0xf2) at += 1;                 // bnd
  if (value_at<uint16_t>(bytes, at) != 0x25ff) return Role::kOther;  // jmp [rip + ...]
  return role_through(address + at + 6 + value_at<int32_t>(bytes, at + 2));
}

Role Callees::role_through(uint64_t slot) const {
  auto known = roles_.find(slot);
  if (known == roles_.end()) known = roles_.find(file_.pointer_at(slot));
  return known == roles_.end() ? Role::kOther : known->second;
}

}  // namespace seedbed::guest::code
