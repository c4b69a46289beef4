#include "sim/os/supervisor/code/symbols.h"

#include <fmt/format.h>

#include "sim/core/utf8.h"
#include "sim/os/supervisor/code/binary.h"
#include "sim/os/supervisor/code/demangle.h"
#include "sim/os/supervisor/code/known_names.h"

namespace seedbed::guest {
namespace code {
namespace {

std::string without_folder(const std::string& path) { return path.substr(path.rfind('/') + 1); }

// Code that is inlined counts as its caller's if it is from such a library.
enum class Skipped { kStandardLibrary, kAnyLibrary };

void add_source(Binary& binary, SourcePlace& place, Skipped skipped) {
  const bool skips_any = skipped == Skipped::kAnyLibrary;
  const GoTable& go = binary.go();
  if (const GoFunction* function = find_range(go.functions(), place.address)) {
    place.outer_function = go.name_of(*function);
    constexpr int kMaxInlinedLevels = 8;
    uint64_t address = place.address;
    const auto is_skipped = [&] {
      return skips_any ? binary.go_origins().of(go.file_at(*function, address)) !=
                             GoOrigins::Origin::kMainModule
                       : is_go_sync_function(go.name_at(*function, address));
    };
    for (int i = 0; i < kMaxInlinedLevels && is_skipped(); ++i)
      address = go.call_site_at(*function, address);
    place.function = go.name_at(*function, address);
    place.file = go.file_at(*function, address);
    place.line = go.line_at(*function, address);
    place.is_library = is_skipped() || is_go_runtime_function(place.function);
    return;
  }
  const auto is_skipped = skips_any ? is_source_of_any_library : is_library_source;
  const DwarfPlace found = binary.dwarf().place_at(place.address, is_skipped);
  place.file = found.file;
  place.line = found.line;
  place.is_library = is_skipped(found.file);
  // A symbol has the namespaces that DWARF omits for a local function.
  if (const Symbol* symbol = find_range(binary.file.function_symbols(), place.address)) {
    place.outer_function = source_name_of(symbol->name);
  } else if (!found.is_inlined) {
    place.outer_function = demangle(found.function);
  }
  place.function =
      found.is_inlined && !found.function.empty() ? demangle(found.function) : place.outer_function;
}

SourcePlace place_in_file(const std::string& path, uint64_t offset, Skipped skipped) {
  if (path.empty()) return {};
  SourcePlace place{.binary = without_folder(path)};
  with_binary(path, [&](Binary& binary) {
    place.address = binary.file.address_of(offset);
    add_source(binary, place, skipped);
  });
  return place;
}

}  // namespace
}  // namespace code

bool SourcePlace::is_in_system_library() const {
  return is_library || binary.starts_with("libc.so") || binary.starts_with("libpthread");
}

std::string SourcePlace::text() const {
  constexpr size_t kMaxNameBytes = 120;
  if (binary.empty()) return "generated code";
  std::string source = function.substr(0, start_of_character(function, kMaxNameBytes));
  if (!file.empty()) {
    if (!source.empty()) source += " at ";
    source += code::without_folder(file);
    if (line > 0) source += fmt::format(":{}", line);
  }
  const std::string place = fmt::format("{}+{:#x}", binary, address);
  return source.empty() ? place : fmt::format("{} ({})", source, place);
}

SourcePlace source_place_of(const std::string& path, uint64_t offset) {
  return code::place_in_file(path, offset, code::Skipped::kStandardLibrary);
}

std::optional<SourcePlace> users_source_place_of(const std::string& path, uint64_t offset) {
  SourcePlace place = code::place_in_file(path, offset, code::Skipped::kAnyLibrary);
  if (place.line == 0 || place.is_in_system_library() || code::is_standard_library(place.binary))
    return std::nullopt;
  return place;
}

}  // namespace seedbed::guest
