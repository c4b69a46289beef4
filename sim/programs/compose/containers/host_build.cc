#include "sim/programs/compose/containers/host_build.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/os/process/quoted_word.h"
#include "sim/os/process/variables.h"
#include "sim/programs/compose/containers/build_stage.h"
#include "sim/programs/compose/containers/dockerfile.h"
#include "sim/programs/compose/mounts.h"
#include "sim/programs/compose/stop_options.h"
#include "sim/programs/compose/text_file.h"

namespace seedbed::compose_file {
namespace {

namespace fs = std::filesystem;

constexpr size_t kMaxBuildSteps = 2000;
// What lies below these is the base image's, or was installed into it.
constexpr std::array kFoldersOfImages{"bin",  "etc",  "go",  "home", "lib", "opt",
                                      "root", "sbin", "srv", "usr",  "var"};
bool is_on_host(const fs::path& path) {
  std::error_code ignored;
  return exists(path, ignored);
}

// The Dockerfile's own list takes the place of the context's.
Words ignore_patterns(const Service& service, fs::path dockerfile) {
  fs::path file = dockerfile.concat(".dockerignore");
  if (!is_on_host(file)) file = fs::path(service.build_context) / ".dockerignore";
  if (!is_on_host(file)) return {};
  Budget budget;
  Words patterns;
  for (const std::string& line :
       split(read_text_file(file, service.keys["build"].place, budget), '\n')) {
    if (!line.starts_with('#') && !without_blanks(line).empty())
      patterns.emplace_back(without_blanks(line));
  }
  return patterns;
}

class HostBuild {
 public:
  HostBuild(RoleDraft& role, BuildStage stage)
      : role_(role), service_(role.service), stage_(std::move(stage)) {}

  // Returns the steps that it has ignored.
  std::vector<const BuildStep*> apply() {
    const Tree& own = service_.keys["x-seedbed"];
    if (!stage_.stop_signal.empty()) role_.stop_signal = stage_.stop_signal;
    add_copies();
    if (own["command"].is_null() && own["directory"].is_null() &&
        (!stage_.copies.empty() || bound_path(service_, start_folder())))
      role_.options.set("working_dir", start_folder().string());
    apply_variables();
    if (own["command"].is_null()) apply_command();
    apply_health_check();
    std::vector<const BuildStep*>& ignored = stage_.ignored;
    std::ranges::sort(ignored, {}, &BuildStep::line);
    ignored.erase(std::unique(ignored.begin(), ignored.end()), ignored.end());
    return ignored;
  }

 private:
  fs::path start_folder() const {
    const Tree& own = service_.keys["working_dir"];
    return own.is_null() ? stage_.folder : tidy_path(stage_.folder / own.text());
  }

  // Where the user would run the build's commands by hand.
  fs::path folder_of_build_results() const {
    const fs::path source = stage_.source_of(stage_.folder).value_or("");
    std::error_code ignored;
    return is_directory(source, ignored) ? source : fs::path(service_.build_context);
  }

  void add_copies() {
    if (stage_.copies.empty()) return;
    const fs::path results = folder_of_build_results();
    if (stage_.lacks_files) add_copy(role_, results, stage_.folder).set("build_results", "true");
    for (const BuildStage::Copy& copy : stage_.copies) {
      Tree& fields = add_copy(role_, copy.source, copy.target);
      if (!copy.mode.empty()) fields.set("mode", "0" + copy.mode);
      // A node's own /data hides what is not copied there by name.
      if (copy.target == "/" && is_on_host(copy.source / "data"))
        add_copy(role_, copy.source / "data", "/data");
    }
    if (stage_.lacks_files) stage_.copies.insert(stage_.copies.begin(), {results, stage_.folder});
  }

  // True if a mount or a copy shows a file at `path`.
  bool is_laid_out(const fs::path& path) const {
    const auto is_text = [&](const Mount& mount) {
      return mount.type == "text" && mount.target == path;
    };
    if (std::ranges::any_of(service_.mounts, is_text)) return true;
    const std::optional<fs::path> bound = bound_path(service_, path);
    return bound ? is_on_host(*bound) : stage_.source_of(path).has_value();
  }

  // True for a path that the base image or an ignored step would have supplied.
  bool is_missing_path(const fs::path& path) const {
    if (!path.is_absolute() || !path.has_relative_path() || path == stage_.folder ||
        is_laid_out(path))
      return false;
    const auto holds_it = [&](const fs::path& folder) {
      return folder.has_relative_path() && is_at_or_below(path, folder);
    };
    if (std::ranges::any_of(service_.mounts, holds_it, &Mount::target)) return false;
    const auto creates_it = [&](const BuildStep* step) {
      return step->name == "RUN" && step->arguments.find(path.string()) != std::string::npos;
    };
    if (std::ranges::any_of(stage_.ignored, creates_it) ||
        std::ranges::any_of(stage_.missing_targets, holds_it))
      return true;
    const fs::path folder = path.parent_path();
    if (folder.has_relative_path() && (folder == stage_.folder || is_laid_out(folder)))
      return false;
    return holds_it(stage_.folder)
               ? stage_.lacks_files
               : std::ranges::count(kFoldersOfImages, *path.relative_path().begin()) > 0;
  }

  void apply_variables() {
    const auto is_missing = [&](const std::string& part) {
      return is_missing_path(tidy_path(part));
    };
    for (const auto& [name, step] : stage_.environment) {
      if (service_.environment.contains(name)) continue;
      const Words parts = split(stage_.variables[name], ':');
      if (name != "PATH" && std::ranges::none_of(parts, is_missing)) {
        role_.service.environment[name] = stage_.variables[name];
        continue;
      }
      stage_.ignored.push_back(step);
      for (const std::string& folder : name == "PATH" ? parts : Words()) {
        if (!is_laid_out(folder)) continue;
        folders_of_programs_.push_back(folder);
        role_.add("env", without_placeholders("PATH+=" + folder), service_.keys.place);
      }
    }
  }

  bool has_program(const std::string& name) const {
    if (name.find('/') == std::string::npos) {
      const auto own_path = service_.environment.find("PATH");
      Words changes = service_.keys["x-seedbed"]["env"].texts();
      if (own_path != service_.environment.end())
        changes.insert(changes.begin(), "PATH=" + own_path->second);
      return find_on_path(name, role_.directory, changes) != name ||
             std::ranges::any_of(folders_of_programs_, [&](const fs::path& folder) {
               return is_laid_out(folder / name);
             });
    }
    const bool starts_on_host = role_.options["working_dir"].is_null();
    const fs::path path = tidy_path((starts_on_host ? role_.directory : start_folder()) / name);
    return is_laid_out(path) || is_on_host(path);
  }

  void apply_command() {
    const bool has_own = service_.entrypoint || service_.command;
    if (!has_own) role_.command = stage_.command.words;
    if (const Words& entry_point = stage_.entry_point.words;
        !entry_point.empty() && !service_.entrypoint) {
      if (has_program(entry_point.front())) {
        role_.command.insert(role_.command.begin(), entry_point.begin(), entry_point.end());
      } else {
        stage_.ignored.push_back(stage_.entry_point.step);
      }
    }
    role_.lacks_program = !role_.command.empty() && !has_program(role_.command.front());
    if (role_.lacks_program && !has_own) role_.command.clear();
  }

  // As in Docker, a service that replaces the test still inherits the options that it leaves out.
  void inherit_health_options(const BuildStep& step) {
    constexpr std::pair<std::string_view, const char*> kOptions[] = {
        {"--timeout=", "timeout"}, {"--start-period=", "start_period"}};
    for (const std::string& flag : step.flags) {
      for (const auto& [prefix, key] : kOptions) {
        if (!flag.starts_with(prefix) || !service_.keys["healthcheck"][key].is_null()) continue;
        Tree value(flag.substr(prefix.size()), service_.keys["build"].place);
        if (is_duration(value.text())) {
          role_.service.keys.entry("healthcheck").set(key, std::move(value));
        } else {
          stage_.ignored.push_back(&step);
        }
      }
    }
  }

  void apply_health_check() {
    const auto& [step, words] = stage_.health_check;
    if (step != nullptr) inherit_health_options(*step);
    Words& test = role_.service.health_test;
    if (!test.empty() && test.front() == "CMD") role_.lacks_program |= !has_program(test[1]);
    const Tree& own = service_.keys["healthcheck"];
    if (words.empty() || !own["test"].is_null() || own["disable"].boolean(false)) return;
    const bool is_line = step->arguments.ends_with(words.back());
    if (!has_program(is_line ? words.back().substr(0, words.back().find(' ')) : words.front()))
      return stage_.ignored.push_back(step);
    test = words;
    test.insert(test.begin(), "CMD");
  }

  RoleDraft& role_;
  const Service& service_;
  BuildStage stage_;
  Words folders_of_programs_{"/usr/local/bin", "/usr/local/sbin", "/usr/bin", "/bin"};
};

}  // namespace

void apply_dockerfile(RoleDraft& role) {
  constexpr size_t kShownSteps = 6;
  const Tree build = role.service.keys["build"];
  std::string text = build["dockerfile_inline"].text();
  const fs::path file = dockerfile_of(role.service);
  if (Budget budget;
      text.empty() && role.service.build_context.starts_with('/') && is_on_host(file))
    text = read_text_file(file, build.place, budget);
  const std::vector<BuildStep> steps = read_dockerfile(text);
  if (steps.size() > kMaxBuildSteps)
    build.refuse(fmt::format("the Dockerfile has more than {} instructions", kMaxBuildSteps));
  Words ignored;
  for (const BuildStep* step : HostBuild(role, target_stage(steps, role.service)).apply())
    ignored.push_back(fmt::format("{} in line {}", step->name, step->line));
  if (Tree* const fields = role.options.find("host_build")) {
    fields->set("context", path_from(role.directory, role.service.build_context));
    for (const std::string& pattern : ignore_patterns(role.service, file))
      fields->entry("ignored").append({pattern, build.place});
  }
  if (ignored.empty()) return;
  role.ignored_build_steps = fmt::format("the Dockerfile's {}", join_first(ignored, kShownSteps));
}

}  // namespace seedbed::compose_file
