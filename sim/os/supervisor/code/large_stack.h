// libdw and the C++ demangler need more stack than a fiber has.
//
//   call_on_large_stack([&] { line = dwarf_getsrc_die(&unit, address); });
#pragma once

#include <functional>

namespace seedbed::guest::code {

// Passes on the exceptions of `work`, which must neither block nor call this function. Only for
// use outside of a run's arena.
void call_on_large_stack(const std::function<void()>& work);

}  // namespace seedbed::guest::code
