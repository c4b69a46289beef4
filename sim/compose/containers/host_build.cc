#include "sim/compose/containers/host_build.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/child/variables.h"
#include "sim/compose/containers/dockerfile.h"
#include "sim/compose/mounts.h"
#include "sim/compose/stop_options.h"
#include "sim/compose/text_file.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"

namespace seedbed::compose_file {
namespace {

namespace fs = std::filesystem;

constexpr size_t kMaxBuildSteps = 2000;
// What lies below these is the base image's, or was installed into it.
constexpr std::array kFoldersOfImages{"bin",  "etc",  "go",  "home", "lib", "opt",
                                      "root", "sbin", "srv", "usr",  "var"};
// No program notices these.
constexpr std::array kStepsWithoutEffect{"EXPOSE", "LABEL", "MAINTAINER", "ONBUILD", "SHELL"};

bool is_on_host(const fs::path& path) {
  std::error_code ignored;
  return exists(path, ignored);
}

bool is_on_path(const std::string& program) { return find_on_path(program, "", {}) != program; }

fs::path tidy_path(const fs::path& path) {
  const fs::path normal = path.lexically_normal();
  return normal.has_filename() || !normal.has_relative_path() ? normal : normal.parent_path();
}

class HostBuild {
 public:
  HostBuild(RoleDraft& role, std::vector<BuildStep> steps)
      : role_(role), service_(role.service), steps_(std::move(steps)) {}

  // Returns the steps that it has ignored.
  std::vector<const BuildStep*> apply() {
    for (const BuildStep& step : steps_) {
      if (!follow(step)) ignored_.push_back(&step);
    }
    apply_variables();
    if (service_.keys["x-seedbed"]["command"].is_null()) apply_command();
    apply_health_check();
    std::ranges::sort(ignored_, {}, &BuildStep::line);
    ignored_.erase(std::unique(ignored_.begin(), ignored_.end()), ignored_.end());
    return ignored_;
  }

 private:
  // These return false for a step that cannot apply.
  bool follow(const BuildStep& step) {
    if (step.name == "ARG" || step.name == "ENV") return follow_variables(step);
    if (step.name == "COPY" || step.name == "ADD") return follow_copy(step);
    if (step.name == "WORKDIR") {
      const Words words = expanded_words(step.arguments, variables_).value_or(Words());
      if (!words.empty()) folder_ = tidy_path(folder_ / join_with(words, " "));
      return !words.empty();
    }
    if (step.name == "STOPSIGNAL") {
      role_.stop_signal = step.arguments;
      return true;
    }
    if (step.name == "CMD" || step.name == "ENTRYPOINT" || step.name == "HEALTHCHECK") {
      latest_[step.name] = &step;
      return true;
    }
    return std::ranges::count(kStepsWithoutEffect, step.name) > 0;
  }

  bool follow_variables(const BuildStep& step) {
    // Of the base image's variables only this one is certain. It marks a value as the image's.
    Variables known = variables_;
    known.try_emplace("PATH", "/usr/bin");
    Words words = expanded_words(step.arguments, known).value_or(Words());
    const bool is_variable = step.name == "ENV";
    if (is_variable && words.size() > 1 && words.front().find('=') == std::string::npos)
      words = {words.front() + "=" + join_with(Words(words.begin() + 1, words.end()), " ")};
    for (const std::string& word : words) {
      const size_t equals = std::min(word.find('='), word.size());
      const std::string name = word.substr(0, equals);
      if (name.empty() || name.ends_with('+')) return false;
      if (is_variable) {
        variables_[name] = word.substr(std::min(equals + 1, word.size()));
        environment_[name] = &step;
      } else if (environment_.contains(name)) {
        continue;
      } else if (service_.build_arguments.contains(name)) {
        variables_[name] = service_.build_arguments.at(name);
      } else if (equals < word.size() || !variables_.contains(name)) {
        variables_[name] = word.substr(std::min(equals + 1, word.size()));
      }
    }
    return !words.empty();
  }

  bool follow_copy(const BuildStep& step) {
    std::optional<Words> words = listed_words(step.arguments);
    if (!words) words = expanded_words(step.arguments, variables_);
    if (!words || words->size() < 2) return false;
    const bool is_into_folder = words->back().ends_with('/') || words->back().ends_with('.');
    const fs::path target = tidy_path(folder_ / words->back());
    targets_.push_back(target);
    words->pop_back();
    bool applies = std::ranges::none_of(
        step.flags, [](const std::string& flag) { return flag.starts_with("--from"); });
    for (const std::string& word : applies ? *words : Words()) {
      const fs::path source = tidy_path(fs::path(service_.build_context) / ("./" + word));
      if (std::error_code ignored; is_directory(source, ignored)) {
        copies_.emplace_back(target, source);
      } else if (word.find_first_of("*?[") != std::string::npos) {
        copies_.emplace_back(target, source.parent_path());
      } else {
        copies_.emplace_back(is_into_folder ? target / source.filename() : target, source);
        applies &= is_on_host(source);
      }
    }
    return applies;
  }

  // The file of the host that a mount or a copy shows at `path` in the image.
  std::optional<fs::path> source_of(const fs::path& path) const {
    if (const auto bound = bound_path(service_, path))
      return is_on_host(*bound) ? bound : std::nullopt;
    for (auto copy = copies_.rbegin(); copy != copies_.rend(); ++copy) {
      if (!is_at_or_below(path, copy->first)) continue;
      const fs::path source = tidy_path(copy->second / path.lexically_relative(copy->first));
      if (is_on_host(source)) return source;
    }
    return std::nullopt;
  }

  bool leads_into_image(const fs::path& path) const {
    if (!path.is_absolute() || !path.has_relative_path()) return false;
    const auto holds_it = [&](const fs::path& folder) {
      return folder.has_relative_path() && is_at_or_below(path, folder);
    };
    if (std::ranges::any_of(service_.mounts, holds_it, &Mount::target)) return false;
    const auto creates_it = [&](const BuildStep& step) {
      return step.name == "RUN" && step.arguments.find(path.string()) != std::string::npos;
    };
    return holds_it(folder_) || std::ranges::any_of(targets_, holds_it) ||
           std::ranges::count(kFoldersOfImages, *path.relative_path().begin()) > 0 ||
           std::ranges::any_of(steps_, creates_it);
  }

  void apply_variables() {
    const auto is_path = [&](const std::string& part) { return leads_into_image(part); };
    for (const auto& [name, step] : environment_) {
      if (service_.environment.contains(name)) continue;
      if (std::ranges::any_of(split(variables_[name], ':'), is_path)) {
        ignored_.push_back(step);
      } else {
        role_.service.environment[name] = variables_[name];
      }
    }
  }

  fs::path start_folder() const {
    const Tree& own = service_.keys["working_dir"];
    return own.is_null() ? folder_ : tidy_path(folder_ / own.text());
  }

  // With the paths of the host. Nothing if the host lacks the program.
  std::optional<Words> on_host(Words words) const {
    if (words.empty()) return words;
    const bool is_bare_name = words.front().find('/') == std::string::npos;
    if (is_bare_name && !is_on_path(words.front())) words.front().insert(0, "/usr/local/bin/");
    const bool needs_file = !is_bare_name || words.front().starts_with('/');
    for (std::string& word : words) {
      const bool is_program = &word == &words.front();
      if (is_program ? !needs_file : !leads_into_image(word)) continue;
      if (const auto source = source_of(tidy_path(start_folder() / word))) {
        word = (fs::path(".") / path_from(role_.directory, *source)).string();
      } else if (is_program && !(word.starts_with('/') && is_on_host(word))) {
        return std::nullopt;
      }
    }
    return words;
  }

  // Empty if there is no such step.
  Words words_of_step(const std::string& name) const {
    const auto step = latest_.find(name);
    if (step == latest_.end()) return {};
    const std::string& arguments = step->second->arguments;
    return listed_words(arguments).value_or(Words{"/bin/sh", "-c", arguments});
  }

  void apply_command() {
    // The image itself is better than its command on the host, if it can be built.
    const bool has_own = service_.entrypoint || service_.command;
    if (!has_own && (is_on_path("docker") || is_on_path("podman"))) return;
    const auto start = source_of(start_folder());
    if (std::error_code ignored;
        start && is_directory(*start, ignored) && service_.keys["x-seedbed"]["directory"].is_null())
      role_.directory = *start;
    Words rest = has_own ? role_.command : words_of_step("CMD");
    const Words entry_point = service_.entrypoint ? Words() : words_of_step("ENTRYPOINT");
    std::optional<Words> whole;
    if (!entry_point.empty()) {
      Words joined = entry_point;
      joined.insert(joined.end(), rest.begin(), rest.end());
      whole = on_host(std::move(joined));
      if (!whole) ignored_.push_back(latest_.at("ENTRYPOINT"));
    }
    if (!whole) whole = on_host(std::move(rest));
    if (whole) role_.command = std::move(*whole);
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
          ignored_.push_back(&step);
        }
      }
    }
  }

  void apply_health_check() {
    const auto found = latest_.find("HEALTHCHECK");
    if (found == latest_.end()) return;
    const BuildStep& step = *found->second;
    inherit_health_options(step);
    const Tree& own = service_.keys["healthcheck"];
    if (!own["test"].is_null() || own["disable"].boolean(false)) return;
    if (!ascii_upper(step.arguments).starts_with("CMD")) return;
    std::string line = step.arguments.substr(3);
    line.erase(0, line.find_first_not_of(" \t"));
    const std::optional<Words> listed = listed_words(line);
    const std::optional<Words> words =
        on_host(listed.value_or(Words{line.substr(0, line.find(' '))}));
    if (!words || words->empty()) return ignored_.push_back(&step);
    if (!listed) line.replace(0, line.find(' '), words->front());
    Words& test = role_.service.health_test = listed ? *words : Words{line};
    test.insert(test.begin(), listed ? "CMD" : "CMD-SHELL");
  }

  RoleDraft& role_;
  const Service& service_;
  const std::vector<BuildStep> steps_;
  Variables variables_;                                  // of ARG and ENV
  std::map<std::string, const BuildStep*> environment_;  // the ENV that has set each variable
  std::map<std::string, const BuildStep*> latest_;       // by the name of the instruction
  fs::path folder_ = "/";                                // the WORKDIR
  std::vector<std::pair<fs::path, fs::path>> copies_;    // a path in the image, and on the host
  std::vector<fs::path> targets_;                        // of all copies
  std::vector<const BuildStep*> ignored_;
};

}  // namespace

void apply_dockerfile(RoleDraft& role) {
  constexpr size_t kShownSteps = 6;
  if (!role.service.build_context.starts_with('/')) return;
  const Tree& build = role.service.keys["build"];
  std::string text = build["dockerfile_inline"].text();
  const fs::path file = fs::path(role.service.build_context) /
                        (build["dockerfile"].is_null() ? "Dockerfile" : build["dockerfile"].text());
  if (Budget budget; text.empty() && is_on_host(file))
    text = read_text_file(file, build.place, budget);
  std::vector<BuildStep> steps = steps_of_target(read_dockerfile(text), build["target"].text());
  if (steps.size() > kMaxBuildSteps)
    build.refuse(fmt::format("the Dockerfile has more than {} instructions", kMaxBuildSteps));
  HostBuild host_build(role, std::move(steps));
  Words ignored;
  for (const BuildStep* step : host_build.apply())
    ignored.push_back(fmt::format("{} in line {}", step->name, step->line));
  if (ignored.empty()) return;
  role.ignored_build_steps = fmt::format("the Dockerfile's {}", join_first(ignored, kShownSteps));
}

}  // namespace seedbed::compose_file
