// What the names of functions and libraries say about them.
//
//   role_of_symbol("pthread_mutex_lock")   // Role::kSync
#pragma once

#include <cstdint>
#include <string_view>

namespace seedbed::guest::code {

// What a call of a function does.
enum class Role : uint8_t {
  kOther,
  kSync,    // uses a lock, a channel or a thread
  kMemory,  // accesses or frees the caller's memory
  kNoReturn,
};

Role role_of_symbol(std::string_view mangled);
Role role_of_go_function(std::string_view name);

// True for the code of runtimes, in which no thread is stalled.
bool is_runtime_library(std::string_view soname);
bool is_runtime_symbol(std::string_view mangled);
bool is_go_runtime_function(std::string_view name);

// True for the standard libraries of C++ and Rust, and for Go's locks and atomics. Reports prefer
// their callers.
bool is_library_source(std::string_view path);
bool is_go_sync_function(std::string_view name);
// Also true for installed headers, and for the sources that Cargo and other build tools fetch.
bool is_source_of_any_library(std::string_view path);

// True for the code of those runtimes and standard libraries, in which no fault begins. A function
// of C++ is known by its symbol, and one of Rust by its name in the source.
bool is_standard_library(std::string_view soname);
bool is_symbol_of_standard_library(std::string_view mangled);
bool is_function_of_standard_library(std::string_view name);

}  // namespace seedbed::guest::code
