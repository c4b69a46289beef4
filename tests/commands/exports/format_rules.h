// Readers of the exported formats. Each fails the current test if its input breaks a rule of the
// format, and returns what a viewer would show.
#pragma once

#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace seedbed {

struct PerfettoItem {
  std::string track;  // with its parent: "n1/messages"
  std::string name;
  uint64_t begin = 0;
  uint64_t end = 0;
  bool operator==(const PerfettoItem&) const = default;
};
struct PerfettoView {
  std::vector<PerfettoItem> instants;
  std::vector<PerfettoItem> slices;
  std::vector<std::string> flows;  // "n1/messages -> n2/messages"
};
PerfettoView read_perfetto(const std::string& bytes);

struct ShivizLine {
  std::string host;
  std::map<std::string, uint64_t> clock;
  std::string text;
};
std::vector<ShivizLine> read_shiviz(const std::string& log);

// The statements, with names for participants and with entity codes decoded: "n1->>n2: ...".
std::vector<std::string> read_mermaid(const std::string& diagram);

::testing::AssertionResult some_line_has(const std::vector<std::string>& lines,
                                         const std::string& part);

}  // namespace seedbed
