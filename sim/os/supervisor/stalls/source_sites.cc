// The functions of run_inputs.h that relate the sites of stalls to lines of the source.
#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "sim/os/supervisor/code/code_table.h"
#include "sim/os/supervisor/code/symbols.h"
#include "sim/os/supervisor/run_inputs.h"

namespace seedbed::guest {
namespace {

struct NamedSite {
  uint64_t offset = 0;
  SourceSite source;
};

SourceSite source_at(const std::string& file, uint64_t offset) {
  const SourcePlace place = source_place_of(file, offset);
  return {place.function, std::filesystem::path(place.file).filename(), place.line};
}

// The sites for stalls in `function` between two offsets, in order.
std::vector<NamedSite> sites_of_function(const std::string& file, const std::string& function,
                                         uint64_t begin, uint64_t end) {
  std::vector<NamedSite> sites;
  std::map<int, uint32_t> counts;  // by line
  for (const CodeSite& site : code_table_of(file)->sites) {
    if ((site.kinds & (CodeSite::kSync | CodeSite::kMemory)) == 0 || site.offset < begin ||
        site.offset > end)
      continue;
    SourceSite source = source_at(file, site.offset);
    if (source.function != function) continue;
    source.position = counts[source.line]++;
    sites.push_back({site.offset, std::move(source)});
  }
  return sites;
}

}  // namespace

std::optional<SourceSite> source_of_site(const std::string& file, uint64_t offset) {
  constexpr uint64_t kReach = 16 << 10;  // few functions are longer
  const std::string function = source_at(file, offset).function;
  if (function.empty()) return std::nullopt;
  const std::vector<NamedSite> sites =
      sites_of_function(file, function, offset - std::min(offset, kReach), offset);
  if (sites.empty() || sites.back().offset != offset) return std::nullopt;
  return sites.back().source;
}

// An edit moves the lines, so the nearest ones come next.
std::vector<uint64_t> sites_like(const std::string& file, const SourceSite& wanted) {
  std::vector<NamedSite> sites = sites_of_function(file, wanted.function, 0, UINT64_MAX);
  std::ranges::stable_sort(sites, {}, [&](const NamedSite& site) {
    return std::tuple(site.source.file != wanted.file,
                      std::abs(int64_t{site.source.line} - wanted.line),
                      std::abs(int64_t{site.source.position} - wanted.position));
  });
  std::vector<uint64_t> offsets;
  offsets.reserve(sites.size());
  for (const NamedSite& site : sites) offsets.push_back(site.offset);
  return offsets;
}

}  // namespace seedbed::guest
