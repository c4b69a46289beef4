#include "sim/guest/code/symbols.h"

#include <fmt/format.h>

#include "sim/guest/code/binary.h"
#include "sim/guest/code/demangle.h"
#include "sim/guest/code/known_names.h"

namespace seedbed::guest {
namespace code {
namespace {

std::string without_folder(const std::string& path) { return path.substr(path.rfind('/') + 1); }

void add_source(Binary& binary, SourcePlace& place) {
  const GoTable& go = binary.go();
  if (const GoFunction* function = find_range(go.functions(), place.address)) {
    place.outer_function = go.name_of(*function);
    constexpr int kMaxInlinedLevels = 8;
    uint64_t address = place.address;
    for (int i = 0; i < kMaxInlinedLevels && is_go_sync_function(go.name_at(*function, address));
         ++i)
      address = go.call_site_at(*function, address);
    place.function = go.name_at(*function, address);
    place.file = go.file_at(*function, address);
    place.line = go.line_at(*function, address);
    place.is_library =
        is_go_sync_function(place.function) || is_go_runtime_function(place.function);
    return;
  }
  const DwarfPlace found = binary.dwarf().place_at(place.address);
  place.file = found.file;
  place.line = found.line;
  place.is_library = is_library_source(found.file);
  // A symbol has the namespaces that DWARF omits for a local function.
  if (const Symbol* symbol = find_range(binary.file.function_symbols(), place.address)) {
    place.outer_function = source_name_of(symbol->name);
  } else if (!found.is_inlined) {
    place.outer_function = demangle(found.function);
  }
  place.function =
      found.is_inlined && !found.function.empty() ? demangle(found.function) : place.outer_function;
}

}  // namespace
}  // namespace code

std::string SourcePlace::text() const {
  constexpr size_t kMaxNameBytes = 120;
  if (binary.empty()) return "generated code";
  size_t length = std::min(function.size(), kMaxNameBytes);
  while ((function[length] & 0xc0) == 0x80) ++length;  // the rest of a character in UTF-8
  std::string source = function.substr(0, length);
  if (!file.empty()) {
    if (!source.empty()) source += " at ";
    source += code::without_folder(file);
    if (line > 0) source += fmt::format(":{}", line);
  }
  const std::string place = fmt::format("{}+{:#x}", binary, address);
  return source.empty() ? place : fmt::format("{} ({})", source, place);
}

SourcePlace source_place_of(const std::string& path, uint64_t offset) {
  if (path.empty()) return {};
  SourcePlace place{.binary = code::without_folder(path)};
  code::with_binary(path, [&](code::Binary& binary) {
    place.address = binary.file.address_of(offset);
    code::add_source(binary, place);
  });
  return place;
}

}  // namespace seedbed::guest
