#include "sim/os/supervisor/code/listings.h"

#include <utility>

#include "sim/os/supervisor/code/binary.h"
#include "sim/os/supervisor/code/demangle.h"

namespace seedbed::guest {

std::vector<FunctionRange> named_functions_of(const std::string& path) {
  std::vector<FunctionRange> functions;
  code::with_binary(path, [&](code::Binary& binary) {
    const auto add = [&](const code::AddressRange& range, std::string name, std::string_view file,
                         int line) {
      if (const std::optional<uint64_t> offset = binary.file.offset_of_code(range))
        functions.push_back({*offset, *offset + range.size(), std::move(name),
                             std::string(line > 0 ? file : ""), line});
    };
    const code::GoTable& go = binary.go();
    for (const code::GoFunction& function : go.functions()) {
      add(function, std::string(go.name_of(function)), go.file_at(function, function.begin),
          go.line_at(function, function.begin));
    }
    const std::vector<code::Symbol>& symbols = binary.file.function_symbols();
    for (const code::Symbol& symbol : symbols) {
      if (find_range(symbols, symbol.begin) != &symbol || find_range(go.functions(), symbol.begin))
        continue;
      const code::DwarfPlace place = binary.dwarf().place_at(symbol.begin);
      const bool is_defined = place.definition_line > 0;
      add(symbol, code::source_name_of(symbol.name),
          is_defined ? place.definition_file : place.file,
          is_defined ? place.definition_line : place.line);
    }
  });
  code::sort_by_begin(functions);
  return functions;
}

void for_each_line(const std::string& path, const LineVisitor& visit) {
  code::with_binary(path, [&](code::Binary& binary) {
    const LineVisitor by_address = [&](uint64_t begin, uint64_t end, std::string_view file,
                                       int line) {
      const std::optional<uint64_t> offset = binary.file.offset_of_code({begin, end});
      if (offset && line > 0 && !file.empty()) visit(*offset, *offset + (end - begin), file, line);
    };
    binary.go().for_each_line(by_address);
    binary.dwarf().for_each_line(by_address);
  });
}

}  // namespace seedbed::guest
