// What a word of a command line names, as far as the files and its spelling tell.
#pragma once

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>

#include "tools/cli/common/context.h"

namespace seedbed {

enum class ArgumentKind {
  kOther,
  kNumber,
  kDuration,
  kSetting,
  kNode,
  kSystem,
  kScenario,
  kApplication,  // a Compose file, or its folder
  kPlantedBug,
  kReproducer,
  kTrace,
  kHistory,
  kProgram,
};

inline bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::count(words, word) > 0;
}

ArgumentKind kind_of_argument(const std::string& word, const Context& context);

// For a missing path or a Dockerfile: the file of its folder that was meant. Otherwise empty.
std::string nearest_file(const std::string& path);

// The program that runs the script `path`, if that cannot run by itself. Otherwise empty.
std::string interpreter_of(const std::string& path);

}  // namespace seedbed
