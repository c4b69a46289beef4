#include "protocols/parts/ranges/checks/no_phantoms.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/parts/ranges/scan_query.h"
#include "sim/check/entry_fact.h"
#include "sim/check/facts.h"
#include "sim/check/history_checker.h"
#include "sim/check/isolation/isolation.h"
#include "sim/check/isolation/written_again.h"

namespace seedbed::ranges {
namespace {

constexpr std::string_view kNoRow = "no row";

// The rows that a scan has returned, and the keys of `written` that it has found absent.
ScannedRows with_absent_rows(const QueryStep& scan, ScannedRows rows,
                             const std::set<std::string>& written) {
  const bool is_cut = scan.limit > 0 && rows.size() >= scan.limit;
  const std::string end = is_cut ? rows.rbegin()->first : scan.end;
  for (auto key = written.lower_bound(scan.key); key != written.end() && *key < end; ++key) {
    rows.emplace(*key, kNoRow);
  }
  return rows;
}

// True if the answer has rows for each scan, within its span and its limit.
bool fits_its_scans(const Entry& entry) {
  std::vector<QueryStep> scans = steps_of(entry.operation);
  std::erase_if(scans, [](const QueryStep& step) { return !step.is_scan(); });
  const auto fits = [](const QueryStep& scan, const ScannedRows& rows) {
    return rows.empty() || (rows.begin()->first >= scan.key && rows.rbegin()->first < scan.end &&
                            (scan.limit == 0 || rows.size() <= scan.limit));
  };
  const std::vector<ScannedRows> found = parse_answer(entry.response.output.value_or(""));
  return std::equal(scans.begin(), scans.end(), found.begin(), found.end(), fits);
}

Fact query_fact(const Entry& entry) {
  const std::string outcome =
      entry.ok() ? fmt::format("returned {{{}}}", entry.response.output.value_or(""))
                 : describe(entry.operation, entry.response);
  return entry_fact(entry, to_string(entry.operation) + " " + outcome);
}

class NoPhantoms final : public HistoryChecker {
 public:
  explicit NoPhantoms(IsolationLevel level) : HistoryChecker("NoPhantoms"), level_(level) {}

 private:
  void judge(const History& history) override {
    for (const Entry& entry : history.entries()) {
      if (!entry.ok()) continue;
      evaluated();
      if (fits_its_scans(entry)) continue;
      const Fact wrong = query_fact(entry);
      return conclude(CheckStatus::kViolation, wrong.text + ", which its scans did not ask for",
                      {wrong}, entry.returned,
                      {.actual = wrong.text,
                       .expected = "rows within the span and the limit of each scan",
                       .decided = wrong});
    }
    // Real time narrows the search, so the strongest level is the cheapest to confirm.
    constexpr IsolationLevel kStrict = IsolationLevel::kStrictSerializable;
    const History registers = queries_as_registers(history);
    IsolationVerdict verdict = judge_isolation(registers, {.only = kStrict});
    if (verdict.of(kStrict) == LevelStatus::kKept) return;
    if (level_ != kStrict) verdict = judge_isolation(registers, {.only = level_});
    if (verdict.of(level_) == LevelStatus::kUndecided) {
      conclude(CheckStatus::kInconclusive, verdict.why_undecided);
    } else if (verdict.of(level_) == LevelStatus::kBroken) {
      report(history, *verdict.against(level_), registers.size() - history.size());
    }
  }

  // The anomaly counts `inserted` entries before those of `history`.
  void report(const History& history, const ShownAnomaly& anomaly, size_t inserted) {
    std::vector<Fact> facts;
    std::set<std::string> keys;
    size_t position = 0;
    for (const ShownTransaction& one : anomaly.shown) {
      ++position;
      if (one.entry < inserted) continue;
      const Entry& entry = history.entries()[one.entry - inserted];
      Fact& added = facts.emplace_back(query_fact(entry));
      added.text =
          fmt::format("T{}: {}{}{}", position, added.text, one.tie.empty() ? "" : "; ", one.tie);
      for (const QueryStep& step : steps_of(entry.operation)) {
        if (!step.is_scan()) keys.insert(step.key);
      }
    }
    Contrast contrast{
        .actual = anomaly.sentence,
        .expected = "an order in which each scan finds the rows that earlier queries left",
        .decided = {},
        .keys = {keys.begin(), keys.end()},
        .anomaly = anomaly.sentence};
    if (const std::vector<Fact> sorted = in_order(facts); !sorted.empty())
      contrast.decided = sorted.back();
    EventIndex last = kNoEvent;
    for (const Entry& entry : history.entries()) last = std::max(last, entry.returned);
    conclude(CheckStatus::kViolation,
             fmt::format("{} ({}): {}", anomaly.name, anomaly.gloss, anomaly.sentence),
             std::move(facts), last, std::move(contrast));
  }

  IsolationLevel level_;
};

}  // namespace

History queries_as_registers(const History& queries) {
  std::set<std::string> written;
  for (const Entry& entry : queries.entries()) {
    for (const QueryStep& step : steps_of(entry.operation)) {
      if (!step.is_scan()) written.insert(step.key);
    }
  }
  HistoryParts parts;
  parts.convention.initial = kNoRow;
  const auto add = [&](StepKind kind, std::string_view key, std::string_view value) {
    parts.steps.push_back({.kind = kind,
                           .found = kind == StepKind::kRead ? Found::kValue : Found::kUnknown,
                           .key = parts.values.intern(key),
                           .value = parts.values.intern(value),
                           .elements = {}});
  };
  for (const Entry& entry : queries.entries()) {
    const auto first = static_cast<uint32_t>(parts.steps.size());
    const std::vector<ScannedRows> scans =
        parse_answer(entry.ok() ? entry.response.output.value_or("") : "");
    auto rows = scans.begin();
    for (const QueryStep& step : steps_of(entry.operation)) {
      if (!step.is_scan()) {
        add(StepKind::kWrite, step.key, step.value.value_or(std::string(kNoRow)));
      } else if (rows != scans.end()) {
        for (const auto& [key, value] : with_absent_rows(step, *rows++, written))
          add(StepKind::kRead, key, value);
      }
    }
    Entry& added = parts.entries.emplace_back(entry);
    added.operation = Operation::transaction({});
    added.steps = {.first = first, .count = static_cast<uint32_t>(parts.steps.size()) - first};
  }
  History registers(std::move(parts));
  std::optional<History> extended = with_beginning(registers);
  return extended ? *std::move(extended) : std::move(registers);
}

std::unique_ptr<Checker> make_no_phantoms(IsolationLevel level) {
  return std::make_unique<NoPhantoms>(level);
}

}  // namespace seedbed::ranges
