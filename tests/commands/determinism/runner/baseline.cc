#include "tests/commands/determinism/runner/baseline.h"

#include <fmt/format.h>

#include <fstream>
#include <sstream>

namespace seedbed {
namespace {

constexpr std::string_view kTitle =
    "# For each scenario its runs with seeds 1 to 10: the beginning of a hash over the trace and\n"
    "# the verdict. Written by `determinism_runner --write`.\n";

// Five digits are enough to notice a change in ten runs, and ten times five fit into a line.
std::string cell(uint64_t digest) { return fmt::format("{:016x}", digest).substr(0, 5); }

}  // namespace

Baseline Baseline::read(const std::filesystem::path& path) {
  Baseline baseline;
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with('#')) continue;
    std::istringstream words(line);
    std::string scenario;
    words >> scenario;
    std::vector<std::string>& cells = baseline.rows_[scenario];
    for (std::string word; words >> word;) cells.push_back(word);
  }
  return baseline;
}

void Baseline::write(const std::filesystem::path& path) const {
  std::ofstream file(path);
  file << kTitle;
  for (const auto& [scenario, cells] : rows_) {
    file << fmt::format("{:<30}", scenario);
    for (const std::string& cell : cells) file << " " << cell;
    file << "\n";
  }
}

bool Baseline::agrees(const std::string& scenario, uint64_t seed, uint64_t digest) const {
  const auto row = rows_.find(scenario);
  return row != rows_.end() && seed <= row->second.size() && row->second[seed - 1] == cell(digest);
}

void Baseline::set(const std::string& scenario, const std::vector<uint64_t>& digests) {
  std::vector<std::string>& cells = rows_[scenario];
  cells.clear();
  for (const uint64_t digest : digests) cells.push_back(cell(digest));
}

}  // namespace seedbed
