// SweepAxis: the values that one `--sweep` gives to a field, or to fields that move together.
//
//   parse_sweep_axis("servers=3,5,7");
//   parse_sweep_axis("network.latency_mean_us=1ms..9ms:2ms");    // 1000, 3000, ... 9000
//   parse_sweep_axis("workload.keys=1..1000:x10");               // 1, 10, 100, 1000
//   parse_sweep_axis("options.r,options.w=1/3,2/2");             // two steps
//
// An axis knows no scenario: sweep_grid.h checks that the fields exist and take these values.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace seedbed {

// The limit on one axis, and on scenarios times the steps of all axes.
inline constexpr size_t kMaxSweepPoints = 1000;

struct SweepAxis {
  std::vector<std::string> paths;               // as for --set
  std::vector<std::vector<std::string>> steps;  // each has one value for each path

  // "options.r,options.w".
  std::string name() const;
  // The values of a step: "1/3", or just "2" if they are all the same.
  std::string label(size_t step) const;
  // The value of the first field at each step; nothing unless these are distinct numbers.
  std::optional<std::vector<double>> numbers() const;
};

// Parses "PATH=VALUES". Throws ConfigError.
SweepAxis parse_sweep_axis(std::string_view text);

struct FieldUnit {
  std::string_view symbol;  // "ns" for every unit of time; empty if the name states no unit
  double factor = 1;        // converts the field's value to `symbol`
};
// From the end of the field's name: "network.latency_mean_us" has {"ns", 1000}.
FieldUnit unit_of_field(std::string_view path);

}  // namespace seedbed
