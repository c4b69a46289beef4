#include "tools/cli/run/cost_file.h"

#include <fmt/format.h>

#include <cmath>
#include <cstdint>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/driver/load/scenario_files.h"
#include "tools/cli/common/json.h"

namespace seedbed {
namespace {

constexpr int kCostFileVersion = 1;

std::string one_line(const Json& json) {
  std::string text = dump(json);
  text.pop_back();
  return text;
}

// A whole number is written without ".0".
Json number_json(double value) {
  return value == std::floor(value) ? Json(static_cast<int64_t>(value)) : Json(value);
}

std::string row_text(const CostName& name, const CostRow& row) {
  Json json{{"cost", name.cost}};
  if (!name.part.empty()) json["part"] = name.part;
  json["mean"] = number_json(row.mean);
  for (const std::optional<double>& value : row.by_run)
    json["runs"].push_back(value ? number_json(*value) : Json());
  return "  " + one_line(json);
}

double cost_in(const Json& value) {
  if (!value.is_number() || value.get<double>() < 0)
    throw ConfigError(fmt::format("expected a cost of 0 or more, and found {}", one_line(value)));
  return value.get<double>();
}

CostFile cost_file_in(const Json& json) {
  if (!json.is_object() || !json.contains("seedbed_costs"))
    throw ConfigError("it lacks the field `seedbed_costs`");
  if (json.at("seedbed_costs") != kCostFileVersion)
    throw ConfigError("its format is that of a later release");
  CostFile file{.seeds = json.at("seeds").get<std::string>(),
                .settings = json.at("set").get<std::vector<std::string>>()};
  for (const Json& scenario : json.at("scenarios")) {
    CostFile::Entry& entry = file.scenarios.emplace_back();
    entry.scenario = scenario.at("scenario").get<std::string>();
    for (const Json& line : scenario.at("costs")) {
      CostRow& row = entry.costs[{line.at("cost").get<std::string>(), line.value("part", "")}];
      row.mean = cost_in(line.at("mean"));
      for (const Json& value : line.value("runs", Json::array()))
        row.by_run.push_back(value.is_null() ? std::nullopt : std::optional(cost_in(value)));
    }
    if (entry.costs.empty()) throw ConfigError(entry.scenario + " has no costs");
  }
  if (file.scenarios.empty()) throw ConfigError("it has no scenario");
  return file;
}

}  // namespace

std::string to_text(const CostFile& file) {
  std::vector<std::string> scenarios;
  for (const auto& [scenario, costs] : file.scenarios) {
    std::vector<std::string> rows;
    for (const auto& [name, row] : costs) rows.push_back(row_text(name, row));
    scenarios.push_back(fmt::format(" {{\"scenario\":{},\"costs\":[\n{}\n ]}}", one_line(scenario),
                                    join_with(rows, ",\n")));
  }
  return fmt::format("{{\"seedbed_costs\":{},\"seeds\":{},\"set\":{},\"scenarios\":[\n{}\n]}}\n",
                     kCostFileVersion, one_line(file.seeds), one_line(file.settings),
                     join_with(scenarios, ",\n"));
}

CostFile read_cost_file(const std::string& path) {
  const std::string text = plain_text(read_file(path));
  const auto refusal = [&](std::string_view why) {
    return ConfigError(
        fmt::format("{} is no table of costs: {}; write one with --save-costs", path, why));
  };
  try {
    return cost_file_in(Json::parse(text));
  } catch (const Json::exception& error) {
    const std::string_view what = error.what();  // "[json.exception.out_of_range.403] key ..."
    throw refusal(what.substr(what.find(' ') + 1));
  } catch (const ConfigError& error) {
    throw refusal(error.what());
  }
}

}  // namespace seedbed
