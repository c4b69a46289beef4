// What the programs of a run have taken from the machine, for its manifest.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace seedbed::guest {

// The paths are those of host_view(), and need not be canonical.
struct RunInputs {
  std::set<std::string> files;                // that were read, mapped or executed
  std::set<std::string> examined;             // whose attributes were read
  std::map<std::string, std::string> images;  // their digests, by role
};

struct MachineFacts {
  std::string processor;  // its vendor, family and model, and a digest of its features
  std::string kernel;     // its release
  bool hides_rdrand = false;
  bool fixes_addresses = false;
};
MachineFacts facts_of_machine();

// True if the ELF `file` of this machine may contain rdrand or rdseed.
bool may_use_rdrand(const std::string& file);

// The place of a stall as the source code has it, which a rebuild leaves as it is.
struct SourceSite {
  std::string function;
  std::string file;  // without its folder; empty without debug information
  int line = 0;
  uint32_t position = 0;  // among the sites of that line
};

// `file` is an ELF file of this machine. Nothing if it has no name for the code at `offset`.
std::optional<SourceSite> source_of_site(const std::string& file, uint64_t offset);
// The offsets of the sites that may be `wanted` in another build, the likeliest first.
std::vector<uint64_t> sites_like(const std::string& file, const SourceSite& wanted);

}  // namespace seedbed::guest
