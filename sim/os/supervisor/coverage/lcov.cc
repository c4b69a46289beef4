#include "sim/os/supervisor/coverage/lcov.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace seedbed::guest {
namespace {

// Readers end a name at a comma.
std::string lcov_name(std::string name) {
  std::replace(name.begin(), name.end(), ',', ';');
  return name;
}

std::string lcov_record(const std::string& path, const SourceCoverage& source) {
  std::string text = fmt::format("TN:\nSF:{}\n", path);
  for (const auto& [name, function] : source.functions)
    text += fmt::format("FN:{},{}\n", function.line, name);
  CoverageCount functions;
  for (const auto& [name, function] : source.functions) {
    text += fmt::format("FNDA:{:d},{}\n", function.has_run, name);
    functions.add(function.has_run);
  }
  text += fmt::format("FNF:{}\nFNH:{}\n", functions.total, functions.ran);
  CoverageCount lines;
  for (const auto& [line, has_run] : source.lines) {
    text += fmt::format("DA:{},{:d}\n", line, has_run);
    lines.add(has_run);
  }
  return text + fmt::format("LF:{}\nLH:{}\nend_of_record\n", lines.total, lines.ran);
}

}  // namespace

std::string lcov_text(const std::vector<BinaryCoverage>& binaries) {
  std::map<std::string, SourceCoverage> sources;
  for (const BinaryCoverage& binary : binaries) {
    for (const auto& [path, source] : binary.sources) {
      if (path.empty() || source.lines.empty()) continue;
      SourceCoverage& merged = sources[path];
      for (const auto& [name, copy] : source.functions) merged.add_function(lcov_name(name), copy);
      for (const auto& [line, has_run] : source.lines) merged.lines[line] |= has_run;
    }
  }
  std::string text;
  for (const auto& [path, source] : sources) text += lcov_record(path, source);
  return text;
}

}  // namespace seedbed::guest
