// BinaryCoverage: the functions and source lines to which the executed blocks of a binary belong.
//
//   const BinaryCoverage coverage = coverage_of(watched);
//   coverage.sources.at("/src/shop.c").lines.at(31)   // true if some code of that line ran
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "sim/os/supervisor/coverage/block_collector.h"

namespace seedbed::guest {

struct CoverageCount {
  uint64_t ran = 0;
  uint64_t total = 0;

  void add(bool has_run) {
    ran += has_run ? 1 : 0;
    ++total;
  }
};

struct SourceCoverage {
  struct Function {
    int line = 0;
    bool has_run = false;
  };

  // A function with several copies has run if any of them has.
  void add_function(const std::string& name, Function copy);

  std::map<std::string, Function> functions;  // by name
  std::map<int, bool> lines;                  // those that have code
};

struct BinaryCoverage {
  std::string path;
  std::string obstacle;  // why nothing is known about the binary; otherwise empty
  CoverageCount blocks;
  CoverageCount lines;
  CoverageCount functions;
  CoverageCount unnamed_functions;  // a part of `functions`
  // By path. The empty path has the named functions whose source is unknown.
  std::map<std::string, SourceCoverage> sources;
};

BinaryCoverage coverage_of(const WatchedBinary& binary);

}  // namespace seedbed::guest
