#include "sim/os/supervisor/code/own_functions.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "sim/os/supervisor/code/binary.h"
#include "sim/os/supervisor/code/demangle.h"
#include "sim/os/supervisor/code/functions.h"
#include "sim/os/supervisor/code/runtime_files.h"
#include "sim/os/supervisor/code/users_code.h"

namespace seedbed::guest {
namespace code {
namespace {

constexpr size_t kMaxFunctionNameBytes = 200;

// "raft.(*Raft).run" for "github.com/hashicorp/raft.(*Raft).run". Type arguments may have paths.
// The path of a module may end in its major version, which is not the name of its package.
std::string without_import_path(std::string_view name) {
  const size_t slash = name.substr(0, name.find_first_of("([")).rfind('/');
  if (slash == std::string_view::npos) return std::string(name);
  const std::string_view path = name.substr(0, slash);
  const std::string_view rest = name.substr(slash + 1);
  const size_t dot = rest.find_first_not_of("0123456789", 1);
  const bool is_version =
      rest.starts_with('v') && dot > 1 && dot != std::string_view::npos && rest[dot] == '.';
  return is_version ? std::string(path.substr(path.rfind('/') + 1)).append(rest.substr(dot))
                    : std::string(rest);
}

class FunctionNamer {
 public:
  FunctionNamer(Binary& binary, std::string_view file_name)
      : file_(binary.file), go_(binary.go()), origins_(go_), file_name_(file_name) {}

  // Nothing if the function is not the program's own.
  std::optional<OwnFunction> describe(const Function& function) const {
    const bool is_stub = std::ranges::any_of(
        stubs_, [&](const AddressRange& section) { return section.contains(function.begin); });
    if (function.is_runtime || function.is_cold_part || is_stub) return std::nullopt;
    OwnFunction own;
    own.is_in_library = !file_.soname().empty();
    if (const GoFunction* const in_go = find_range(go_.functions(), function.begin)) {
      const GoOrigins::Origin origin = origins_.of(go_.file_at(*in_go, in_go->begin));
      if (origin == GoOrigins::Origin::kGo) return std::nullopt;
      own.is_in_library = origin == GoOrigins::Origin::kOtherModule;
      own.name = without_import_path(go_.name_of(*in_go));
    } else if (const Symbol* const symbol = find_range(file_.function_symbols(), function.begin)) {
      if (is_symbol_of_standard_library(symbol->name)) return std::nullopt;
      own.name = source_name_of(symbol->name);
      if (is_function_of_standard_library(own.name)) return std::nullopt;
    } else {
      own.name = fmt::format("{}+{:#x}", file_name_, function.begin);
    }
    own.name.resize(std::min(own.name.size(), kMaxFunctionNameBytes));
    return own;
  }

 private:
  const ElfFile& file_;
  const GoTable& go_;
  GoOrigins origins_;
  std::string_view file_name_;
  AddressRange stubs_[3] = {file_.section(".plt"), file_.section(".plt.got"),
                            file_.section(".plt.sec")};
};

void list_own_functions(Binary& binary, const std::vector<CodeSite>& sites,
                        std::string_view file_name, OwnFunctions& list) {
  const FunctionNamer namer(binary, file_name);
  for (const Function& function : functions_of(binary.file, binary.go())) {
    const std::optional<uint64_t> offset = binary.file.offset_of_code(function);
    const auto entry = std::ranges::lower_bound(sites, offset.value_or(0), {}, &CodeSite::offset);
    if (entry == sites.end() || entry->offset != offset) continue;
    std::optional<OwnFunction> own = namer.describe(function);
    if (!own) continue;
    own->begin = entry->offset;
    own->end = own->begin + function.size();
    own->site = static_cast<uint32_t>(entry - sites.begin());
    for (auto site = entry; site != sites.end() && site->offset < own->end; ++site)
      own->synchronizes |= (site->kinds & CodeSite::kSync) != 0;
    list.all.push_back(std::move(*own));
  }
  for (size_t i = 0; i < list.all.size(); ++i) list.positions.emplace(list.all[i].name, i);
}

}  // namespace
}  // namespace code

std::vector<const OwnFunction*> OwnFunctions::named(std::string_view name) const {
  std::vector<const OwnFunction*> functions;
  for (auto [entry, end] = positions.equal_range(name); entry != end; ++entry)
    functions.push_back(&all[entry->second]);
  return functions;
}

std::shared_ptr<const OwnFunctions> own_functions_in(const std::string& path,
                                                     const std::string& known_path) {
  if (is_library_of_interpreter(known_path)) return nullptr;
  std::shared_ptr<const OwnFunctions> functions;
  bool is_standard = false;
  code::with_binary(path, [&](const code::Binary& binary) {
    functions = binary.functions;
    is_standard = code::is_standard_library(binary.file.soname());
  });
  if (is_standard) return nullptr;
  if (functions == nullptr) {
    const std::shared_ptr<const CodeTable> table =
        is_interpreter_binary(path) ? nullptr : code_table_of(path);
    code::with_binary(path, [&](code::Binary& binary) {
      const auto list = std::make_shared<OwnFunctions>();
      if (table != nullptr && !table->sites.empty()) {
        code::list_own_functions(binary, table->sites,
                                 std::string_view(known_path).substr(known_path.rfind('/') + 1),
                                 *list);
      }
      functions = binary.functions = list;
    });
  }
  return functions->all.empty() ? nullptr : functions;
}

}  // namespace seedbed::guest
