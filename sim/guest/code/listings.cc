#include "sim/guest/code/listings.h"

#include <utility>

#include "sim/guest/code/binary.h"
#include "sim/guest/code/demangle.h"

namespace seedbed::guest {

std::vector<FunctionRange> named_functions_of(const std::string& path) {
  std::vector<FunctionRange> functions;
  code::with_binary(path, [&](code::Binary& binary) {
    const auto add = [&](const code::AddressRange& range, std::string name) {
      if (const std::optional<uint64_t> offset = binary.file.offset_of_code(range))
        functions.push_back({*offset, *offset + range.size(), std::move(name)});
    };
    const code::GoTable& go = binary.go();
    for (const code::GoFunction& function : go.functions())
      add(function, std::string(go.name_of(function)));
    const std::vector<code::Symbol>& symbols = binary.file.function_symbols();
    for (const code::Symbol& symbol : symbols) {
      if (find_range(symbols, symbol.begin) == &symbol && !find_range(go.functions(), symbol.begin))
        add(symbol, code::source_name_of(symbol.name));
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
