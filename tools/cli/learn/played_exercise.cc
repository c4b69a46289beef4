#include "tools/cli/learn/played_exercise.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "sim/run/suggest.h"
#include "tools/cli/learn/marking.h"

namespace seedbed::learn {

std::string scenario_to_play(const std::string& folder, const std::optional<std::string>& stage,
                             const Context& context) {
  const Course course(context);
  const Attempt attempt = course.open(folder);
  if (!attempt.has_program())
    throw ConfigError(fmt::format("the exercise '{}' has no node to play with", attempt.name));
  std::vector<std::string> stages;
  for (const Part& part : attempt.exercise.part()) stages.push_back(part.name());
  const std::string chosen = stage.value_or(stages.empty() ? "" : stages.front());
  if (std::ranges::count(stages, chosen) == 0)
    throw ConfigError(unknown_name("stage", chosen, stages, "see the exercise's README.md"));
  if (const std::optional<Mark> failure = build_failure(course, attempt, {})) {
    fmt::print(stderr, "{}", failure->explanation());
    throw ConfigError(fmt::format("{}: {}", attempt.source().string(), failure->message()));
  }
  return attempt.folder / scenario_file(chosen);
}

}  // namespace seedbed::learn
