// The baseline: what runs of every scenario looked like when their rows were written. A change that
// should not change behaviour leaves it alone; one that should writes it anew, and its diff names
// the scenarios concerned.
//
//   Baseline baseline = Baseline::read("tests/commands/determinism/baseline.txt");
//   if (!baseline.agrees("raft/calm", 1, digest)) ...
//   baseline.set("raft/calm", digests);
//   baseline.write("tests/commands/determinism/baseline.txt");
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace seedbed {

class Baseline {
 public:
  static constexpr uint64_t kSeeds = 10;  // of each scenario, from 1

  static Baseline read(const std::filesystem::path& path);
  void write(const std::filesystem::path& path) const;

  bool agrees(const std::string& scenario, uint64_t seed, uint64_t digest) const;
  void set(const std::string& scenario, const std::vector<uint64_t>& digests);

 private:
  std::map<std::string, std::vector<std::string>> rows_;  // by scenario, the cells of its seeds
};

}  // namespace seedbed
