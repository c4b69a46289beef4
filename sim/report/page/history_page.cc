#include "sim/report/page/history_page.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/check/text.h"
#include "sim/core/strings.h"
#include "sim/history/printable.h"
#include "sim/report/page/operations.h"
#include "sim/report/payload_fields.h"

namespace seedbed {
namespace {

constexpr size_t kMaxAsides = 2000;
constexpr size_t kFigureTextWidth = 20'000;

PageJson printable_list(const std::vector<std::string>& texts) {
  PageJson list = PageJson::array();
  for (const std::string& text : texts) list.push_back(printable(text));
  return list;
}

// What a file has between its operations, such as the steps of Jepsen's nemesis. The file does not
// say which of them end a fault, so each is an instant.
PageJson aside_marks(const History& history) {
  PageJson marks = PageJson::array();
  for (const Aside& aside : history.parts().asides) {
    if (marks.size() == kMaxAsides) break;
    marks.push_back({{"name", printable(aside.function)},
                     {"text", printable(abridged(aside.value, 200))},
                     {"event", number(aside.at)},
                     {"end_event", number(aside.at)},
                     {"begin_ms", page_milliseconds(aside.time)},
                     {"end_ms", page_milliseconds(aside.time)}});
  }
  return marks;
}

PageJson figure_transaction(const History& history, uint32_t position) {
  const Entry& entry = history.entries()[position];
  return {{"client", client_name(entry.client)},
          {"text", printable(abridged(to_string(history, entry), kFigureTextWidth))},
          {"event", number(entry.returned == kNoEvent ? entry.invoked : entry.returned)},
          {"edge", ""},
          {"reason", ""}};
}

}  // namespace

PageJson history_page(const History& history, const HistoryVerdict& verdict) {
  std::vector<PageOperation> operations;
  Time begin = history.empty() ? kStart : history.entries().front().invoked_at;
  Time end = begin;
  for (const Entry& entry : history.entries()) {
    operations.push_back({.client = client_name(entry.client),
                          .request = to_string(history, entry),
                          .result = describe(history, entry),
                          .outcome = entry.outcome(),
                          .invoked = entry.invoked,
                          .returned = entry.returned,
                          .invoked_at = entry.invoked_at,
                          .returned_at = entry.returned_at});
    begin = std::min(begin, entry.invoked_at);
    end = std::max({end, entry.invoked_at, entry.returned_at});
  }
  const std::string headline = ascii_upper(verdict.verdict);
  StringTable strings;
  PageJson data{{"kind", "history"}, {"title", printable(verdict.title)}};
  data["verdict"] = {{"name", verdict.verdict},
                     {"headline", headline},
                     {"message", printable(verdict.message)},
                     {"reproduce", printable(verdict.reproduce)},
                     {"report", printable_lines(verdict.report)},
                     {"event", number(verdict.focus)}};
  data["has_times"] = history.has_times();
  data["has_order"] = history.order() == Order::kRealTime;
  data["operations"] = operation_rows(operations, verdict.focus, strings);
  data["series"] = history.has_times() ? operation_series(operations, begin, end) : PageJson();
  data["faults"] = aside_marks(history);
  data["strings"] = strings.take();
  return data;
}

PageJson contradiction_figure(const Timeline& timeline) {
  PageJson bars = PageJson::array();
  for (const TimelineBar& bar : timeline.bars) {
    const char* mark = bar.mark == BarMark::kSuspect ? "suspect"
                       : bar.mark == BarMark::kKept  ? "kept"
                                                     : "other";
    bars.push_back({{"client", printable(timeline.rows[bar.row])},
                    {"from", bar.from},
                    {"to", bar.open ? PageJson() : PageJson(bar.to)},
                    {"mark", mark},
                    {"number", bar.number},
                    {"text", printable(abridged(bar.text, kFigureTextWidth))},
                    {"when", printable(bar.when)}});
  }
  return {{"title", printable(timeline.title)},
          {"notes", printable_list(timeline.also)},
          {"hidden", timeline.hidden},
          {"bars", std::move(bars)}};
}

PageJson anomaly_figure(const History& history, const ShownAnomaly& anomaly) {
  PageJson transactions = PageJson::array();
  for (const ShownTransaction& shown : anomaly.shown) {
    PageJson one = figure_transaction(history, shown.entry);
    one["edge"] = shown.edge;
    one["reason"] = printable(shown.tie);
    transactions.push_back(std::move(one));
  }
  for (const uint32_t other : anomaly.also) {
    transactions.push_back(figure_transaction(history, other));
  }
  return {{"name", anomaly.name},
          {"gloss", anomaly.gloss},
          {"sentence", printable(anomaly.sentence)},
          {"refutes", to_string(anomaly.refutes)},
          {"count", anomaly.count},
          {"transactions", std::move(transactions)},
          {"proof", printable_list(anomaly.proof)},
          {"legal", printable_list(anomaly.legal)}};
}

PageJson isolation_figure(const History& history, const IsolationVerdict& verdict) {
  const auto names = [](const std::vector<IsolationLevel>& levels) {
    return levels.empty() ? std::string("none") : to_string(levels);
  };
  PageJson anomalies = PageJson::array();
  for (const ShownAnomaly& one : verdict.anomalies) {
    anomalies.push_back(anomaly_figure(history, one));
  }
  return {{"kept", names(verdict.kept())},
          {"broken", names(verdict.broken())},
          {"anomalies", std::move(anomalies)}};
}

}  // namespace seedbed
