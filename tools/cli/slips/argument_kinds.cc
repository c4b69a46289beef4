#include "tools/cli/slips/argument_kinds.h"

#include <unistd.h>

#include <filesystem>
#include <vector>

#include "sim/core/check.h"
#include "sim/core/strings.h"
#include "sim/driver/files/reproducer_files.h"
#include "sim/programs/compose/project.h"
#include "sim/run/script.h"
#include "sim/run/suggest.h"
#include "tools/cli/common/reproducers.h"

namespace seedbed {
namespace {

bool is_executable(const std::string& path) { return access(path.c_str(), X_OK) == 0; }

bool is_seed_word(std::string_view word) {
  const bool is_hexadecimal = word.starts_with("0x");
  word.remove_prefix(is_hexadecimal ? 2 : 0);
  return !word.empty() && word.front() != '.' &&
         word.find_first_not_of(is_hexadecimal ? "0123456789abcdefABCDEF" : "0123456789.") ==
             word.npos;
}

}  // namespace

ArgumentKind kind_of_argument(const std::string& word, const Context& context) {
  using enum ArgumentKind;
  const ScenarioFiles files = context.scenario_files(std::nullopt);
  std::error_code ignored;
  const bool is_file = std::filesystem::is_regular_file(word, ignored);
  const std::string suffix = ascii_lower(std::filesystem::path(word).extension().string());
  if (is_file && is_one_of(suffix, {kReproducerSuffix, ".bundle"})) return kReproducer;
  if (is_file && is_one_of(suffix, {".seedtrace", ".trace"})) return kTrace;
  if (is_file && is_one_of(suffix, {".edn", ".history", ".log"})) return kHistory;
  if (is_file && !has_scenario_suffix(word))
    return is_executable(word) || !interpreter_of(word).empty() ? kProgram : kOther;
  if (suffix == kJsonScenarioSuffix) return kOther;  // it may be a history, too
  if (is_seed_word(word)) return kNumber;
  if (duration_from_words(word)) return kDuration;
  if (word.find('=') != std::string::npos) return kSetting;
  if (word.size() > 1 && is_one_of(word.substr(0, 1), {"n", "c"}) && is_seed_word(word.substr(1)))
    return kNode;
  if (is_kept(word, context)) return kPlantedBug;
  try {
    return compose_file::is_compose_file(files.find(word).path.string()) ? kApplication : kScenario;
  } catch (const ConfigError&) {
    return files.of_system(word).empty() ? kOther : kSystem;
  }
}

std::string nearest_file(const std::string& path) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  const fs::path wanted = path;
  const bool is_dockerfile = wanted.filename() == "Dockerfile";
  if (fs::exists(wanted, ignored) && !is_dockerfile) return "";
  std::vector<std::string> names;
  for (const auto& entry : fs::directory_iterator(wanted.parent_path() / ".", ignored))
    names.push_back(entry.path().filename().string());
  std::ranges::sort(names);
  const auto has_other_suffix = [&](const fs::path& name) {
    return name.has_extension() && name.stem() == wanted.stem();
  };
  const auto is_other_compose_file = [&](const std::string& name) {
    return compose_file::is_compose_file(name) &&
           (is_dockerfile || compose_file::is_compose_file(wanted));
  };
  std::string name = wanted.has_extension() ? nearest(wanted.filename().string(), names) : "";
  if (name.empty() && std::ranges::count_if(names, has_other_suffix) == 1)
    name = *std::ranges::find_if(names, has_other_suffix);
  if (name.empty() && std::ranges::count_if(names, is_other_compose_file) == 1)
    name = *std::ranges::find_if(names, is_other_compose_file);
  return name.empty() ? "" : (wanted.parent_path() / name).string();
}

std::string interpreter_of(const std::string& path) {
  if (path.ends_with(".py")) return "python3";
  if (is_executable(path)) return "";
  return path.ends_with(".sh") ? "sh" : path.ends_with(".js") ? "node" : "";
}

}  // namespace seedbed
