// Binary: what this process has read from one ELF file. It outlives runs, and depends only on the
// file's content.
//
//   with_binary(path, [&](Binary& binary) { is_go = !binary.go().functions().empty(); });
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/supervisor/code/code_table.h"
#include "sim/os/supervisor/code/dwarf_index.h"
#include "sim/os/supervisor/code/elf_file.h"
#include "sim/os/supervisor/code/go_table.h"
#include "sim/os/supervisor/code/own_functions.h"
#include "sim/os/supervisor/code/unwinder.h"
#include "sim/os/supervisor/code/users_code.h"

namespace seedbed::guest::code {

struct ChangedByte {
  uint64_t offset = 0;  // in the file
  char value = 0;
};

class Binary {
 public:
  explicit Binary(const std::string& path) : file(path) {}

  const GoTable& go() { return go_ ? *go_ : go_.emplace(file); }
  const GoOrigins& go_origins() { return origins_ ? *origins_ : origins_.emplace(go()); }
  DwarfIndex& dwarf() { return dwarf_ ? *dwarf_ : dwarf_.emplace(file); }
  const Unwinder& unwinder() { return unwinder_ ? *unwinder_ : unwinder_.emplace(file, go()); }

  const ElfFile file;
  std::shared_ptr<const CodeTable> table;         // null until code_table_of() needs it
  std::shared_ptr<const OwnFunctions> functions;  // null until own_functions_in() needs it
  std::map<std::string_view, bool> runtimes;      // whether it holds them, as far as that was asked
  std::optional<std::vector<ChangedByte>> trapped_queries;  // see processor/queries.h

 private:
  std::optional<GoTable> go_;
  std::optional<GoOrigins> origins_;
  std::optional<DwarfIndex> dwarf_;
  std::optional<Unwinder> unwinder_;
};

// Calls `use` with the present content of the host's file at `path`: outside of the run's arena
// and guard, and on a large stack. `use` must not keep the reference, block, or call with_binary().
void with_binary(const std::string& path, const std::function<void(Binary&)>& use);

}  // namespace seedbed::guest::code
