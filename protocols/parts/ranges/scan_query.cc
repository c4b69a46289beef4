#include "protocols/parts/ranges/scan_query.h"

#include <fmt/format.h>

#include <sstream>

#include "sim/core/strings.h"

namespace seedbed::ranges {

Operation query(const std::vector<QueryStep>& steps) {
  Operation operation;
  operation.function = kQuery;
  std::string& text = operation.key;
  for (const QueryStep& step : steps) {
    if (!text.empty()) text += "; ";
    if (step.is_scan()) {
      text += fmt::format("scan {} {}", step.key, step.end);
      if (step.limit > 0) text += fmt::format(" limit {}", step.limit);
    } else {
      text += step.value ? fmt::format("put {} {}", step.key, *step.value) : "delete " + step.key;
    }
  }
  return operation;
}

std::vector<QueryStep> steps_of(const Operation& query) {
  std::vector<QueryStep> steps;
  for (const std::string& statement : split_terminated(query.key, ';')) {
    std::istringstream words(statement);
    QueryStep& step = steps.emplace_back();
    std::string keyword;
    words >> keyword >> step.key;
    if (keyword == "put") words >> step.value.emplace();
    if (keyword == "scan") words >> step.end >> keyword >> step.limit;
  }
  return steps;
}

std::string format_answer(const std::vector<ScannedRows>& scans) {
  std::string text;
  for (const ScannedRows& rows : scans) {
    for (const auto& [key, value] : rows)
      text += fmt::format("{}{}={}", text.empty() ? "" : " ", key, value);
    text += ';';
  }
  return text;
}

std::vector<ScannedRows> parse_answer(const std::string& answer) {
  std::vector<ScannedRows> scans;
  for (const std::string& scan : split_terminated(answer, ';')) {
    std::istringstream words(scan);
    ScannedRows& rows = scans.emplace_back();
    for (std::string row; words >> row;) {
      const size_t equals = row.find('=');
      rows[row.substr(0, equals)] = row.substr(equals + 1);
    }
  }
  return scans;
}

}  // namespace seedbed::ranges
