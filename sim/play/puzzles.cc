#include "sim/play/puzzles.h"

#include <fmt/format.h>
#include <google/protobuf/text_format.h>

#include <algorithm>
#include <string>

#include "sim/core/check.h"
#include "sim/run/suggest.h"
#include "sim/run/text_error.h"
#include "sim/trace/reader.h"

namespace seedbed::play {
namespace {

using google::protobuf::Message;
using google::protobuf::TextFormat;

// `path` is as in "entry.index".
std::string value_at(const Message& message, std::string_view path) {
  const size_t dot = path.find('.');
  const auto* field = message.GetDescriptor()->FindFieldByName(std::string(path.substr(0, dot)));
  const bool goes_deeper = dot != std::string_view::npos;
  if (field == nullptr || field->is_repeated() || goes_deeper != (field->message_type() != nullptr))
    throw ConfigError(fmt::format("{} has no single value {}", message.GetTypeName(), path));
  if (goes_deeper)
    return value_at(message.GetReflection()->GetMessage(message, field), path.substr(dot + 1));
  std::string text;
  TextFormat::PrintFieldValueToString(message, field, -1, &text);
  return text;
}

bool meets(const TraceEvent& event, const Condition& condition, const ReportInput& run) {
  const auto allows = [](const auto& names, std::string_view name) {
    return names.empty() || std::find(names.begin(), names.end(), name) != names.end();
  };
  const auto holds = [&](std::string_view field) {
    const size_t equals = field.find('=');
    return event.payload != nullptr &&
           value_at(*event.payload, field.substr(0, equals)) == field.substr(equals + 1);
  };
  return to_string(event.kind) == condition.kind() && allows(condition.name(), event.name) &&
         allows(condition.node(), run.node_names.at(number(event.node))) &&
         (condition.peer().empty() ||
          allows(condition.peer(), run.node_names.at(number(event.peer)))) &&
         std::all_of(condition.field().begin(), condition.field().end(), holds);
}

std::string_view system_of(const Puzzle& puzzle) {
  return std::string_view(puzzle.scenario()).substr(0, puzzle.scenario().find('/'));
}

}  // namespace

Puzzles parse_puzzles(std::string_view text, std::string_view place) {
  FirstError error(place);
  TextParser parser(error);
  Puzzles puzzles;
  if (!parser.ParseFromString(std::string(text), &puzzles)) throw ConfigError(error.text);
  return puzzles;
}

Puzzle find_puzzle(const Puzzles& puzzles, std::string_view name, std::string_view listing) {
  std::vector<std::string> names;
  for (const Puzzle& puzzle : puzzles.puzzle()) {
    if (puzzle.name() == name) return puzzle;
    names.push_back(puzzle.name());
  }
  throw ConfigError(unknown_name("puzzle", name, names, listing));
}

const Puzzle* puzzle_after(const Puzzles& puzzles, const Puzzle& puzzle) {
  std::vector<const Puzzle*> order;
  for (const Puzzle& one : puzzles.puzzle()) {
    const auto is_later = [&](const Puzzle* other) {
      return one.warm_up() && !other->warm_up() && system_of(*other) == system_of(one);
    };
    order.insert(std::ranges::find_if(order, is_later), &one);
  }
  for (size_t i = 1; i < order.size(); ++i) {
    if (order[i - 1]->name() == puzzle.name()) return order[i];
  }
  return nullptr;
}

std::vector<EventIndex> conditions_met(const Puzzle& puzzle, const PlayedRun& run) {
  std::vector<EventIndex> met;
  uint32_t times = 0;
  TraceReader reader(run.trace(), "the trace of the run");
  for (TraceEvent event; std::ssize(met) < puzzle.condition_size() && reader.next(&event);) {
    const Condition& next = puzzle.condition(static_cast<int>(met.size()));
    if (!meets(event, next, run.input()) || ++times < next.times()) continue;
    met.push_back(event.index);
    times = 0;
  }
  return met;
}

}  // namespace seedbed::play
