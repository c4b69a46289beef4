// OwnFunctions: the functions of an ELF file in which a fault can begin. Those of a language's
// runtime and standard library are left out.
//
//   for (const OwnFunction* function : own_functions_in(path, path)->named("raft.dispatch")) ...
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/supervisor/code/address_range.h"

namespace seedbed::guest {

struct OwnFunction : code::AddressRange {  // offsets in the file
  std::string name;                        // "server+0x11a9" if it has no symbol
  uint32_t site = 0;                       // the index of its entry in the CodeTable
  bool is_in_library = false;              // a shared one, or another module of Go
  bool synchronizes = false;               // it has a site of the kind kSync
};

struct OwnFunctions {
  // Overloads and the instances of a template may have the same name.
  std::vector<const OwnFunction*> named(std::string_view name) const;

  std::vector<OwnFunction> all;                       // by offset
  std::multimap<std::string_view, size_t> positions;  // in `all`, by name
};

// Of the host's file at `path`, which the program knows as `known_path`. Null if it has none.
std::shared_ptr<const OwnFunctions> own_functions_in(const std::string& path,
                                                     const std::string& known_path);

}  // namespace seedbed::guest
