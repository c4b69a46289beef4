// The tables and the JSON in which `seedbed compare` prints what it measured of each scenario.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/explore/measure.h"
#include "tools/cli/common/exit_code.h"
#include "tools/cli/common/json.h"

namespace seedbed {

// Rows of cells, written as Markdown with columns of even width: a table on a terminal, too.
class MarkdownTable {
 public:
  explicit MarkdownTable(std::vector<std::string> head) { rows_.push_back(std::move(head)); }
  // `row` has as many cells as the head.
  void add(std::vector<std::string> row) { rows_.push_back(std::move(row)); }
  bool empty() const { return rows_.size() == 1; }
  std::string text() const;

 private:
  std::vector<std::vector<std::string>> rows_;
};

struct Compared {
  std::string name;
  Measures measures;
};

using VerdictCounts = std::array<uint64_t, kVerdicts>;

// "pass 97, violation 3".
std::string verdicts_text(const VerdictCounts& counts);

// One table each for verdicts, operations and, if there are any, spans.
std::string comparison_tables(const std::vector<Compared>& all);

// Warns if a limit has ended one of its runs.
void warn_if_cut_off(const Compared& compared, std::string_view program);

// Raises `code` to what the verdicts of `compared` call for, and names those on stderr.
void judge_verdicts(const Compared& compared, std::string_view program, ExitCode& code);

Json comparison_json(const Compared& compared);

}  // namespace seedbed
