// CodeTable: the instructions of an ELF file at which a breakpoint is safe and useful.
//
//   for (const CodeSite& site : code_table_of("/usr/bin/redis-server")->sites) ...
//
// A table depends only on the file's content. Bytes that may be data are never a site.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sim/os/supervisor/code/address_range.h"

namespace seedbed::guest {

struct CodeSite {
  enum Kind : uint8_t {
    kSync = 1,      // at or after an atomic instruction, or a call of a lock, channel or thread
    kMemory = 2,    // accesses memory that another thread may see
    kBlock = 4,     // begins a basic block; a call ends one
    kFunction = 8,  // begins a function
  };

  uint32_t offset = 0;  // in the file
  uint8_t first_byte = 0;
  uint8_t kinds = 0;
};

struct CodeTable {
  bool is_in_test_runner(const CodeSite& site) const;

  std::string hash;  // of the file's content, in hexadecimal
  bool is_go = false;
  // By offset. The C library, the loader, sanitizers and the runtimes of Go, Java and .NET have
  // no sites of the kinds kSync and kMemory.
  std::vector<CodeSite> sites;
  // Of a Go program: the indices of the sites at its `go` statements and at the entry of main.main,
  // in order. Until it reaches one, its own code has a single goroutine. Empty for any other file.
  std::vector<uint32_t> concurrency_starts;
  // These are for a test binary of Go, and in order.
  std::vector<code::AddressRange> test_runner;  // the offsets of the runner's functions
  // The indices of the runner's sites that follow a send on a channel. There one test lets another
  // go on, while its own goroutine has yet to end or to wait.
  std::vector<uint32_t> test_handovers;
  // The indices of the sites at the `go` statements of other packages, and at the tests' entries.
  std::vector<uint32_t> test_starts;
  // Those of the same `go` statements, and of the entries of the functions that set a timer or
  // make a test parallel.
  std::vector<uint32_t> signs_of_concurrency;
  // Why the file's code has no sites; otherwise empty.
  std::string obstacle;
};

// The table of the host's file at `path`; never null. Tables are cached in this process, and on
// disk by the file's hash.
std::shared_ptr<const CodeTable> code_table_of(const std::string& path);

}  // namespace seedbed::guest
