#include "sim/programs/compose/containers/build_stage.h"

#include <fmt/format.h>
#include <glob.h>

#include <algorithm>
#include <array>
#include <span>

#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/os/secrets/secrets.h"
#include "sim/programs/compose/mounts.h"

namespace seedbed::compose_file {
namespace {

namespace fs = std::filesystem;

constexpr size_t kMaxCopies = 1000;
constexpr size_t kMaxStages = 100;
// No program notices these.
constexpr std::array kStepsWithoutEffect{"EXPOSE", "LABEL", "MAINTAINER", "ONBUILD"};

// The files below `folder` that `pattern` names.
std::vector<fs::path> files_matching(const fs::path& folder, const fs::path& pattern) {
  std::string literal;
  for (const char c : folder.string()) literal += c == '/' ? "/" : std::string{'\\', c};
  glob_t found{};
  glob(tidy_path(literal / pattern).c_str(), GLOB_PERIOD | GLOB_NOSORT, nullptr, &found);
  std::vector<fs::path> files;
  for (const fs::path file : std::span(found.gl_pathv, found.gl_pathc)) {
    if (file == tidy_path(file)) files.push_back(file);  // "*" also matches "." and ".."
  }
  globfree(&found);
  std::ranges::sort(files);
  return files;
}

std::string flag_of(const BuildStep& step, std::string_view prefix) {
  for (const std::string& flag : step.flags) {
    if (flag.starts_with(prefix)) return flag.substr(prefix.size());
  }
  return "";
}

class StageReader {
 public:
  explicit StageReader(const Service& service) : service_(service) {
    context_.copies.push_back({service.build_context, "/"});
  }

  BuildStage read(const std::vector<BuildStep>& steps) {
    const std::string target = ascii_lower(service_.keys["build"]["target"].text());
    for (const BuildStep& step : steps) {
      if (step.name != "FROM") {
        if (!follow(step)) stage_.ignored.push_back(&step);
      } else if (!target.empty() && name_ == target) {
        break;
      } else {
        begin_stage(step);
      }
    }
    return target.empty() || name_ == target ? stage_ : BuildStage();
  }

 private:
  // Names and paths cannot be references to private values.
  static Words names_in(std::string_view text, const Variables& variables) {
    Words words = expanded_words(text, variables).value_or(Words());
    for (std::string& word : words) word = revealed(word);
    return words;
  }

  void begin_stage(const BuildStep& from) {
    if (stages_begun_ == kMaxStages)
      service_.keys["build"].refuse(
          fmt::format("the Dockerfile has more than {} stages", kMaxStages));
    if (stages_begun_ == 0) {
      global_arguments_ = stage_.variables;
    } else {
      earlier_[name_] = earlier_[std::to_string(stages_begun_ - 1)] = stage_;
    }
    ++stages_begun_;
    Words words = names_in(from.arguments, global_arguments_);  // BASE AS NAME
    words.resize(3);
    const auto base = earlier_.find(ascii_lower(words[0]));
    stage_ = base == earlier_.end() ? BuildStage() : base->second;
    name_ = ascii_lower(words[2]);
    has_own_command_ = false;
  }

  // These return false for a step that cannot apply.

  bool follow(const BuildStep& step) {
    if (step.name == "ARG" || step.name == "ENV") return follow_variables(step);
    if (step.name == "COPY" || step.name == "ADD") return follow_copy(step);
    if (step.name == "WORKDIR") {
      const Words words = names_in(step.arguments, stage_.variables);
      if (!words.empty()) stage_.folder = tidy_path(stage_.folder / join_with(words, " "));
      return !words.empty();
    }
    if (step.name == "STOPSIGNAL") {
      stage_.stop_signal = step.arguments;
    } else if (step.name == "SHELL") {
      stage_.shell = listed_words(step.arguments).value_or(stage_.shell);
    } else if (step.name == "CMD") {
      stage_.command = {&step, command_in(step.arguments)};
      has_own_command_ = true;
    } else if (step.name == "ENTRYPOINT") {
      stage_.entry_point = {&step, command_in(step.arguments)};
      if (!has_own_command_) stage_.command = {};
    } else if (step.name == "HEALTHCHECK") {
      stage_.health_check = {&step};
      if (ascii_upper(step.arguments).starts_with("CMD"))
        stage_.health_check.words =
            command_in(std::string(without_blanks(step.arguments.substr(3))));
    } else {
      stage_.lacks_files |= step.name == "RUN";
      return std::ranges::count(kStepsWithoutEffect, step.name) > 0;
    }
    return true;
  }

  Words command_in(const std::string& arguments) const {
    Words in_shell = stage_.shell;
    in_shell.push_back(arguments);
    return listed_words(arguments).value_or(in_shell);
  }

  bool follow_variables(const BuildStep& step) {
    // Of the base image's variables only this one is certain. It marks a value as the image's.
    Variables known = stage_.variables;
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
        stage_.variables[name] = word.substr(std::min(equals + 1, word.size()));
        stage_.environment[name] = &step;
      } else if (stage_.environment.contains(name)) {
        continue;
      } else if (service_.build_arguments.contains(name)) {
        stage_.variables[name] = service_.build_arguments.at(name);
      } else if (equals == word.size() && global_arguments_.contains(name)) {
        stage_.variables[name] = global_arguments_.at(name);
      } else if (equals < word.size() || !stage_.variables.contains(name)) {
        stage_.variables[name] = word.substr(std::min(equals + 1, word.size()));
      }
    }
    return !words.empty();
  }

  bool follow_copy(const BuildStep& step) {
    Words words = listed_words(step.arguments).value_or(names_in(step.arguments, stage_.variables));
    if (words.size() < 2) return false;
    const std::string mode = flag_of(step, "--chmod=");
    const bool is_octal =
        mode.size() <= 4 && mode.find_first_not_of("01234567") == std::string::npos;
    const BuildStage::Copy wanted{.target = tidy_path(stage_.folder / words.back()),
                                  .mode = is_octal ? mode : ""};
    const bool is_into_folder = words.back().ends_with('/') || is_folder(wanted.target);
    words.pop_back();
    const std::string from = ascii_lower(flag_of(step, "--from="));
    const BuildStage* const origin = from.empty()              ? &context_
                                     : earlier_.contains(from) ? &earlier_[from]
                                                               : nullptr;
    bool is_whole = origin != nullptr && !origin->lacks_files && is_octal &&
                    flag_of(step, "--exclude").empty() &&
                    std::ranges::count(step.flags, "--parents") == 0;
    for (const std::string& word : origin == nullptr ? Words() : words) {
      const bool is_unpacked =
          step.name == "ADD" && (word.find(".tar") != std::string::npos || word.ends_with(".tgz"));
      is_whole &= !is_unpacked &&
                  add_copies(*origin, tidy_path("/" / fs::path(word)), wanted, is_into_folder);
    }
    if (!is_whole) stage_.missing_targets.push_back(wanted.target);
    stage_.lacks_files |= !is_whole;
    return is_whole;
  }

  // The host has the usual folders of a base image.
  bool is_folder(const fs::path& path) const {
    std::error_code ignored;
    return is_at_or_below(stage_.folder, path) ||
           is_directory(stage_.source_of(path).value_or(path), ignored);
  }

  // Copies what `origin` has at `pattern`. Returns false if that is nothing.
  bool add_copies(const BuildStage& origin, const fs::path& pattern, const BuildStage::Copy& wanted,
                  bool is_into_folder) {
    const size_t before = stage_.copies.size();
    for (const BuildStage::Copy& earlier : origin.copies) {
      const std::string& mode = wanted.mode.empty() ? earlier.mode : wanted.mode;
      if (is_at_or_below(pattern, earlier.target)) {
        for (const fs::path& file :
             files_matching(earlier.source, pattern.lexically_relative(earlier.target))) {
          const fs::path name = (pattern == earlier.target ? pattern : file).filename();
          std::error_code ignored;
          const bool keeps_name = is_into_folder && !is_directory(file, ignored);
          stage_.copies.push_back({file, keeps_name ? wanted.target / name : wanted.target, mode});
        }
      } else if (is_at_or_below(earlier.target, pattern)) {
        stage_.copies.push_back(
            {earlier.source, wanted.target / earlier.target.lexically_relative(pattern), mode});
      }
      if (stage_.copies.size() > kMaxCopies)
        service_.keys["build"].refuse(
            fmt::format("the Dockerfile copies more than {} paths: use --images", kMaxCopies));
    }
    return stage_.copies.size() > before || pattern.native().find('*') != std::string::npos;
  }

  const Service& service_;
  BuildStage context_;          // as if it were a stage
  Variables global_arguments_;  // from before the first FROM; a stage sees those that it declares
  std::map<std::string, BuildStage> earlier_;  // by name, and by number
  size_t stages_begun_ = 0;
  BuildStage stage_;
  std::string name_;
  bool has_own_command_ = false;
};

}  // namespace

fs::path tidy_path(const fs::path& path) {
  const fs::path normal = path.lexically_normal();
  return normal.has_filename() || !normal.has_relative_path() ? normal : normal.parent_path();
}

std::optional<fs::path> BuildStage::source_of(const fs::path& path) const {
  for (auto copy = copies.rbegin(); copy != copies.rend(); ++copy) {
    if (!is_at_or_below(path, copy->target)) continue;
    fs::path source = tidy_path(copy->source / path.lexically_relative(copy->target));
    if (std::error_code ignored; exists(source, ignored)) return source;
  }
  return std::nullopt;
}

BuildStage target_stage(const std::vector<BuildStep>& steps, const Service& service) {
  return StageReader(service).read(steps);
}

}  // namespace seedbed::compose_file
