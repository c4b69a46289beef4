#include "sim/report/causes.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "sim/core/join.h"
#include "sim/core/stall_event.h"
#include "sim/core/strings.h"
#include "sim/fault/catalogue.h"
#include "sim/history/printable.h"
#include "sim/report/fault_spans.h"
#include "sim/report/logs/exchanges.h"
#include "sim/report/scene.h"
#include "sim/report/screen.h"
#include "sim/report/sections.h"
#include "sim/run/plan/subject.h"

namespace seedbed {
namespace {

constexpr size_t kMaxFaultRows = 5;
constexpr size_t kMaxDetailedFaultRows = 24;
constexpr size_t kMaxRequestsOfOperation = 3;
constexpr size_t kMaxSubjectRows = 5;
constexpr size_t kMaxStepRows = 20;
constexpr size_t kMaxRequestColumns = 60;
constexpr size_t kMaxCauseColumns = 230;
constexpr Duration kSlowReply = 100ms;

struct CauseRow {
  Time time{};
  EventIndex event{};
  std::string who;
  std::string text;
  std::string reply = {};
  std::string_view kind = {};  // of a fault
  Time end = time;             // of a fault; kNever while it lasts
};
using CauseRows = std::vector<CauseRow>;

// The role of a real server that has no replicas, and otherwise the node's name.
std::string party_name(const ReportInput& input, NodeId node) {
  const size_t id = number(node);
  const bool has_role = id <= input.servers && id < input.parts.size() && !input.parts[id].empty();
  const bool is_single = has_role && std::ranges::count(input.parts, input.parts[id]) == 1;
  return is_single && has_table_of_facts(input) ? plain(input.parts[id]) : node_name(input, node);
}

CauseRow row_of_span(const ReportInput& input, const FaultSpan& span, const std::string& who) {
  std::string text = fault_text(span) + ' ';
  for (uint32_t id = 1; id <= input.servers; ++id) {
    const std::string name = ' ' + node_name(input, NodeId{id});
    const size_t at = std::min(text.find(name + ' '), text.find(name + ','));
    if (at < text.size()) text.replace(at + 1, name.size() - 1, party_name(input, NodeId{id}));
  }
  text.back() = ',';
  text += span.end == nullptr ? " not over yet" : " until " + seconds_text(span.end->time);
  return {span.begin->time,
          span.begin->index,
          who,
          text,
          "",
          span.begin->name,
          span.end == nullptr ? kNever : span.end->time};
}

// `label` fills the node column in the rows of faults that have a duration.
CauseRows fault_rows(const ReportInput& input, const std::string& label) {
  constexpr std::string_view kLossPrefix = "(the ";
  const EventIndex until = end_of_story(input);
  CauseRows rows;
  for (const FaultSpan& span : fault_spans(input.events, until))
    rows.push_back(row_of_span(input, span, label));
  Time end{};
  for (const StoredEvent& event : input.events) {
    const auto add = [&](std::string_view kind, std::string_view text) {
      rows.push_back(
          {event.time, event.index, party_name(input, event.node), plain(text), "", kind});
    };
    if (event.index <= until) end = event.time;
    // A stall is reported when it ends.
    const bool is_stall = event.kind == EventKind::kChoice && event.name == kStallEvent;
    if (is_stall && event.time - Duration(static_cast<int64_t>(event.value)) <= end)
      add(kStallEvent, event.content);
    if (event.index > until) continue;
    if (event.is_loss)
      add("loss",
          event.content.substr(kLossPrefix.size(), event.content.size() - kLossPrefix.size() - 1));
    if (event.kind == EventKind::kOutside && number(event.node) <= input.servers)
      add("outside", fmt::format("stays {} from now on", event.name));
  }
  return rows;
}

// Keeps the faults that overlap the facts, then the last of each kind, then the latest.
void keep_nearest_faults(CauseRows& rows, Time first_fact, size_t limit) {
  std::ranges::stable_sort(rows, std::greater(), &CauseRow::event);
  std::set<std::string_view> kinds;
  std::map<EventIndex, std::pair<bool, bool>> ranks;
  for (const CauseRow& row : rows)
    ranks[row.event] = {row.end < first_fact, !kinds.insert(row.kind).second};
  std::ranges::stable_sort(rows, {}, [&](const CauseRow& row) { return ranks[row.event]; });
  rows.resize(std::min(rows.size(), limit));
}

// The lines of the script whose faults have no duration, and no row of their own.
std::vector<std::string> scripted_faults(const ReportInput& input, bool details) {
  Tally lines;
  for (const std::string& line : input.events.empty() ? input.result.fault_lines : input.schedule) {
    const bool has_row = line.find_first_of("0123456789") == 0 || line.starts_with(kStallEvent) ||
                         line.starts_with("liveness.outside");
    if (has_row && !input.events.empty()) continue;
    const std::string text = schedule_text(details ? line : line.substr(0, line.find("  #")));
    const auto known = std::ranges::find(lines, text, &Tally::value_type::first);
    ++(known == lines.end() ? lines.emplace_back(text, 0) : *known).second;
  }
  std::vector<std::string> texts;
  for (const auto& [text, times] : lines)
    texts.push_back(times == 1 ? text : fmt::format("{}, {} times", text, times));
  return texts;
}

std::string reply_text(const TrafficExchange& exchange) {
  if (exchange.request.arrival == nullptr) return "never arrived";
  // Apart from HTTP, a request may go on in the next segment, which then has the reply.
  if (exchange.replies.empty() && exchange.request.send->caption != "HTTP") return "";
  if (exchange.replies.empty() || exchange.replies.front().arrival == nullptr) return "no reply";
  const Transmission& reply = exchange.replies.front();
  if (exchange.injected_status != 0)
    return fmt::format("{} by http_error, in place of {}", exchange.injected_status,
                       plain(reply.send->content));
  const bool is_slow = reply.arrival->time - exchange.request.send->time >= kSlowReply;
  return (is_slow ? fmt::format("at {}: ", seconds_text(reply.arrival->time)) : "") +
         plain(reply.send->content);
}

CauseRow request_row(const ReportInput& input, const TrafficExchange& exchange) {
  const StoredEvent& sent = *exchange.request.send;
  return {sent.time, sent.index,
          node_name(input, sent.node) + " -> " + party_name(input, sent.peer),
          cut(plain(sent.content), kMaxRequestColumns), reply_text(exchange)};
}

// For a finding that cites no operation: the last different requests that name its key or its id.
CauseRows subject_rows(const ReportInput& input, const Exchanges& exchanges) {
  CauseRows rows;
  for (const TrafficExchange& exchange : exchanges.nearest) {
    const StoredEvent* sent = exchange.request.send;
    if (exchange.names_subject && sent != nullptr && sent->index <= end_of_story(input)) {
      CauseRow row = request_row(input, exchange);
      row.reply = cut(row.reply, kMaxRequestColumns);
      std::erase_if(rows, [&](const CauseRow& earlier) { return earlier.text == row.text; });
      rows.push_back(std::move(row));
    }
  }
  rows.erase(rows.begin(),
             rows.end() - static_cast<ptrdiff_t>(std::min(rows.size(), kMaxSubjectRows)));
  return rows;
}

// The last HTTP requests that the client sent during the operation.
CauseRows request_rows(const ReportInput& input, const FailureSubjects::Operation& operation,
                       const Exchanges& exchanges) {
  CauseRows rows;
  std::string_view previous;
  for (const TrafficExchange& exchange : exchanges.nearest) {
    const StoredEvent* sent = exchange.request.send;
    if (sent == nullptr || sent->caption != "HTTP" || sent->node != operation.invocation->node ||
        sent->index < operation.invocation->index || sent->index > operation.end->index)
      continue;
    rows.push_back(request_row(input, exchange));
    if (std::exchange(previous, sent->content) == sent->content)
      rows.back().text = "the same request again";
  }
  if (rows.size() > kMaxRequestsOfOperation)
    rows.erase(rows.begin() + 1, rows.end() - kMaxRequestsOfOperation + 1);
  return rows;
}

CauseRow operation_row(const ReportInput& input, const FailureSubjects::Operation& operation) {
  const StoredEvent& begin = *operation.invocation;
  CauseRow row{begin.time, begin.index, node_name(input, begin.node), plain(begin.caption)};
  std::set<std::string> servers;
  for (const StoredEvent* event = &begin; event != operation.end; ++event) {
    if (event->kind == EventKind::kSend && event->node == begin.node && !event->content.empty())
      servers.insert(party_name(input, event->peer));
  }
  if (servers.size() == 1) row.who += " -> " + *servers.begin();
  const bool has_returned = operation.end->kind == EventKind::kReturn;
  row.text = has_returned ? plain(operation.end->caption) : row.text + ", which never returned";
  if (has_returned && operation.end->time - begin.time >= kSlowReply)
    row.text += ", at " + seconds_text(operation.end->time);
  return row;
}

CauseRows fact_rows(const ReportInput& input, const CheckResult& finding, bool details) {
  CauseRows rows;
  std::set<EventIndex> listed;
  // The facts of an anomaly name its transactions T1, T2 and so on, as its message does.
  if (!input.events.empty() && finding.contrast.anomaly.empty()) {
    const FailureSubjects subjects(input.events, finding);
    const Exchanges exchanges = exchanges_about(input.events, subjects, SIZE_MAX);
    if (subjects.operations().empty() && !details) rows = subject_rows(input, exchanges);
    for (const FailureSubjects::Operation& operation : subjects.operations()) {
      CauseRows own = details ? CauseRows() : request_rows(input, operation, exchanges);
      if (own.empty()) own = {operation_row(input, operation)};
      rows.insert(rows.end(), own.begin(), own.end());
      listed.insert({operation.invocation->index, operation.end->index});
    }
  }
  for (const Fact& fact : finding.facts) {
    if (!listed.contains(fact.event))
      rows.push_back({fact.time, fact.event, party_name(input, fact.node), plain(fact.text)});
  }
  return rows;
}

void write_cause_rows(Page& page, CauseRows rows, bool details) {
  std::ranges::stable_sort(rows, {},
                           [](const CauseRow& row) { return std::tie(row.time, row.event); });
  size_t who = 0;
  size_t request = 0;
  for (const CauseRow& row : rows) {
    who = std::max(who, row.who.size());
    if (!row.reply.empty()) request = std::max(request, row.text.size());
  }
  for (const CauseRow& row : rows) {
    const std::string text =
        row.reply.empty() ? row.text : fmt::format("{:<{}}  => {}", row.text, request, row.reply);
    page.hanging(
        fmt::format("  {:>9}  {:<{}}", seconds_text(row.time), row.who, who == 0 ? 0 : who + 2),
        details ? text : cut(text, kMaxCauseColumns - std::min(who, kMaxRequestColumns)));
  }
}

// A long statement loses its middle, which as a rule is a list of columns.
std::string cut_statement(const std::string& text, size_t columns) {
  if (text.size() <= columns || display_width(text) != text.size()) return cut(text, columns);
  const size_t head = columns / 3;
  return text.substr(0, head) + ".." + text.substr(text.size() - (columns - head - 2));
}

// A step is "STATEMENT  => RESULT", and both parts keep a share.
std::string cut_step(const std::string& text, size_t columns) {
  const size_t arrow = text.rfind("  => ");
  if (arrow == std::string::npos) return cut_statement(text, columns);
  const std::string result =
      cut(text.substr(arrow), std::max(columns / 3, columns - std::min(columns, arrow)));
  return cut_statement(text.substr(0, arrow), columns - display_width(result)) + result;
}

// Only double quotes can hold a line break or another control character.
std::string yaml_scalar_of(const std::string& text) {
  const auto is_control = [](unsigned char c) { return c < ' ' || c == 0x7f; };
  if (std::ranges::none_of(text, is_control)) return in_single_quotes(text, "''");
  std::string escaped;
  for (const char c : text) {
    if (c == '"' || c == '\\') escaped += '\\';
    escaped += is_control(c) ? fmt::format("\\x{:02x}", static_cast<int>(c)) : std::string(1, c);
  }
  return '"' + escaped + '"';
}

// The user will copy it, so no pattern is broken.
void write_accepting_line(Page& page, const CheckResult& finding) {
  std::vector<std::string> patterns;
  for (const std::string& key : finding.contrast.keys) patterns.push_back(yaml_scalar_of(key));
  const std::string line =
      fmt::format("  If that is intended, add accept: [{}]", join_with(patterns, ", "));
  page.blank();
  if (display_width(line) <= report_width()) return page.line(line);
  page.line("  If that is intended, add");
  page.line(fmt::format("    accept: [{}]", join_with(patterns, ",\n             ")));
}

bool names_topic(const std::string& text, const CheckResult& finding) {
  return std::ranges::any_of(finding.contrast.topics,
                             [&](const std::string& topic) { return mentions(text, topic); });
}

// The steps of the client stay, and of the statements those that name what the finding is about.
void keep_telling_steps(std::vector<Fact>& steps, const ReportInput& input,
                        const CheckResult& finding) {
  const auto rank_of = [&](const Fact& step) {
    if (number(step.node) > input.servers) return 0;
    return names_topic(step.text, finding) ? 1 : 2;
  };
  std::ranges::stable_sort(steps, {}, rank_of);
  steps.resize(std::min(steps.size(), kMaxStepRows));
}

// For a trial of example requests, whose facts are the requests and their statements.
void write_steps(Page& page, const ReportInput& input, const CheckResult& finding,
                 const ReportStyle& style) {
  std::vector<Fact> steps = finding.facts;
  if (!style.details) keep_telling_steps(steps, input, finding);
  CauseRows rows = fault_rows(input, "fault");
  size_t columns = 0;
  for (const Fact& step : steps) {
    rows.push_back({step.time, step.event,
                    number(step.node) > input.servers ? "client" : party_name(input, step.node),
                    std::string(without_blanks(plain(step.text)))});
    columns = std::max(columns, rows.back().who.size());
  }
  constexpr size_t kColumnsOfTime = 15;
  const size_t line = report_width() - kColumnsOfTime - columns;
  size_t spare_lines = kMaxStepRows - std::min(kMaxStepRows, steps.size());
  for (CauseRow& row : rows) {
    if (style.details || row.kind == kStallEvent || row.text.size() <= line) continue;
    const bool gets_two_lines = spare_lines > 0 && names_topic(row.text, finding);
    spare_lines -= gets_two_lines ? 1 : 0;
    // Two lines hold less than twice as much, because they break between words.
    row.text = cut_step(row.text, gets_two_lines ? line * 7 / 4 : line);
  }
  page.blank();
  page.line("  " + Ink(style.colour).bold("What led to it"));
  write_cause_rows(page, std::move(rows), style.details);
  if (const size_t hidden = finding.facts.size() - steps.size(); hidden > 0)
    page.line(fmt::format("    and {}, which --details shows", count_text(hidden, "more message")));
  write_accepting_line(page, finding);
}

// The faults that each hit one message or one write, with their counts in the whole run.
std::vector<std::string> frequent_faults(const RunResult& result) {
  Tally tally = result.faults;
  std::erase_if(tally, [](const auto& entry) {
    const FaultInfo* fault = find_fault(entry.first);
    return fault != nullptr && !fault->is_rate();
  });
  return tally_entries(tally);
}

struct CauseTable {
  bool lists_facts = false;  // otherwise a diagram follows
  size_t max_faults = 0;
  bool details = false;
};

void write_table(Page& page, const ReportInput& input, const CauseTable& table, const Ink& ink) {
  const CheckResult* finding = deciding_check(input.result);
  const bool has_facts = finding != nullptr && !finding->facts.empty();
  const size_t limit = table.max_faults;
  CauseRows rows = fault_rows(input, table.lists_facts ? "fault" : "");
  const bool lists_script = has_short_script(input) || input.events.empty();
  std::vector<std::string> others =
      lists_script ? scripted_faults(input, table.details) : frequent_faults(input.result);
  const auto count_faults = [&] {
    return rows.size() - std::ranges::count(rows, "loss", &CauseRow::kind);
  };
  const size_t faults = count_faults();
  const bool needs_no_fault = rows.empty() && others.empty();
  keep_nearest_faults(rows, has_facts ? finding->facts.front().time : kStart, limit);
  const size_t hidden = faults - count_faults();
  if (table.lists_facts && has_facts) {
    const CauseRows facts = fact_rows(input, *finding, table.details);
    rows.insert(rows.end(), facts.begin(), facts.end());
  }
  if (needs_no_fault && rows.empty() && input.result.verdict == Verdict::kInconclusive) return;
  page.blank();
  if (!needs_no_fault || !rows.empty())
    page.line("  " + ink.bold(table.lists_facts ? "What led to it" : "Faults"));
  write_cause_rows(page, std::move(rows), table.details);
  if (lists_script) {
    for (size_t i = 0; i < std::min(others.size(), limit); ++i) page.paragraph(4, others[i]);
    if (others.size() > limit) page.line(fmt::format("    and {} more", others.size() - limit));
  } else if (!others.empty()) {
    page.paragraph(4, "In the whole run: " + list_text(others, report_width() - 22));
  }
  if (!lists_script && faults > 1) {
    page.paragraph(4,
                   fmt::format("{} struck before the failure{}. Some may not matter.",
                               count_text(faults, "fault"),
                               hidden == 0 ? "" : fmt::format(", {} of them not listed", hidden)));
  } else if (hidden > 0) {
    page.line(fmt::format("    and {} before the failure", count_text(hidden, "more fault")));
  }
  if (table.details && input.schedule.size() > 1 && !input.passes_without.empty())
    page.hanging("    It does not happen without: ", schedule_text(input.passes_without));
  if (needs_no_fault && input.result.verdict != Verdict::kInconclusive)
    page.line("  No fault was needed.");
}

}  // namespace

bool has_table_of_facts(const ReportInput& input) {
  return subject_of(input.protocol).has_own_io || input.events.empty();
}

void write_causes(Page& page, const ReportInput& input, const ReportStyle& style) {
  const CheckResult* finding = deciding_check(input.result);
  const bool has_facts = finding != nullptr && !finding->facts.empty();
  if (has_facts && !input.requests.empty() && !finding->contrast.keys.empty())
    return write_steps(page, input, *finding, style);
  write_table(page, input,
              {.lists_facts = has_table_of_facts(input),
               .max_faults = style.details ? kMaxDetailedFaultRows : kMaxFaultRows,
               .details = style.details},
              Ink(style.colour));
}

std::string short_table_of_facts(const ReportInput& input, const ReportStyle& style,
                                 size_t height) {
  for (size_t faults = kMaxFaultRows;; --faults) {
    Page page;
    write_table(page, input, {.lists_facts = true, .max_faults = faults}, Ink(style.colour));
    std::string text = page.take();
    if (faults == 1 || height_of(text) <= height) return text;
  }
}

}  // namespace seedbed
