// Finds the instructions at which a breakpoint is safe and useful.
//
//   table.sites = find_sites(file, functions_of(file, go), Callees(file, go));
#pragma once

#include <vector>

#include "sim/os/supervisor/code/code_table.h"
#include "sim/os/supervisor/code/functions.h"

namespace seedbed::guest::code {

// `functions` is not empty. The search takes two bytes of memory for each address that they span.
std::vector<CodeSite> find_sites(const ElfFile& file, const std::vector<Function>& functions,
                                 const Callees& callees);

}  // namespace seedbed::guest::code
