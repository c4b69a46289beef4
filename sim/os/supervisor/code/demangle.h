// Turns the symbols of C++ and Rust into the names of the source.
//
//   demangle("_ZN4shop4sell17h0123456789abcdefE")   // "shop::sell"
#pragma once

#include <string>
#include <string_view>

namespace seedbed::guest::code {

// Rust's names lose their hashes and the arguments of generics. Any other symbol, and a malformed
// one, stays as it is.
std::string demangle(std::string_view symbol);
// Like demangle(), but without a suffix that the compiler adds, such as ".cold" or ".part.0".
std::string source_name_of(std::string_view symbol);

}  // namespace seedbed::guest::code
