#include "sim/report/logs/node_logs.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "sim/report/logs/failure_subjects.h"
#include "sim/report/sections.h"

namespace seedbed {
namespace {

constexpr size_t kLogLinesOfAllNodes = 15;
constexpr size_t kFewestLogLines = 2;  // of a node
constexpr size_t kFaultLinesInLogs = 6;
constexpr size_t kLogLinesWithSubject = 8;
constexpr size_t kMaxLogRows = 2;  // that one line may fill

using EventList = std::vector<const StoredEvent*>;

std::string text_in_log(const StoredEvent& event) {
  if (event.is_log) return plain(event.content);
  if (event.kind == EventKind::kCrash) return "== stops: " + plain(event.caption);
  return fmt::format(
      "== {} {} {}", event.name,
      event.kind == EventKind::kFaultBegin ? "begins:" : "ends:", plain(event.caption));
}

// A node's reaction to the latest fault says as much as its last lines.
void choose_log_lines(const EventList& lines, EventIndex latest_fault, size_t count,
                      EventList& shown) {
  const auto tail = lines.end() - static_cast<ptrdiff_t>(std::min(lines.size(), count - count / 3));
  auto reaction = std::find_if(lines.begin(), tail, [&](const StoredEvent* line) {
    return latest_fault != kNoEvent && line->index > latest_fault;
  });
  for (size_t i = 0; i < count / 3 && reaction != tail; ++i) shown.push_back(*reaction++);
  shown.insert(shown.end(), tail, lines.end());
}

// Adds the lines that name the failing operation's key or id, and lie nearest to it.
void choose_lines_with_subject(const ReportInput& input, const std::map<NodeId, EventList>& lines,
                               EventList& shown) {
  const CheckResult* finding = deciding_check(input.result);
  if (finding == nullptr) return;
  const FailureSubjects subjects(input.events, *finding);
  EventList naming;
  for (const auto& [node, own] : lines) {
    for (const StoredEvent* line : own) {
      if (subjects.are_named_in(line->content)) naming.push_back(line);
    }
  }
  std::ranges::sort(naming, {}, [&](const StoredEvent* line) {
    return std::pair(subjects.distance(line->time), ~number(line->index));
  });
  naming.resize(std::min(naming.size(), kLogLinesWithSubject));
  shown.insert(shown.end(), naming.begin(), naming.end());
}

}  // namespace

void node_logs(Page& page, const ReportInput& input, EventIndex until, const Ink& ink) {
  std::map<NodeId, EventList> lines;
  EventList shown;
  EventIndex latest_fault = kNoEvent;
  size_t total = 0;
  for (const StoredEvent& event : input.events) {
    if (event.index > until) break;
    if (event.is_log) {
      lines[event.node].push_back(&event);
      ++total;
    }
    if (event.kind == EventKind::kFaultBegin) latest_fault = event.index;
    const bool stops_itself = event.kind == EventKind::kCrash && !event.caption.empty() &&
                              event.caption != kProcessKilled;
    if (event.kind == EventKind::kFaultBegin || event.kind == EventKind::kFaultEnd || stops_itself)
      shown.push_back(&event);
  }
  if (lines.empty()) return;
  shown.erase(shown.begin(),
              shown.end() - std::min<ptrdiff_t>(std::ssize(shown), kFaultLinesInLogs));
  const size_t faults = shown.size();
  const size_t each = std::max(kFewestLogLines, kLogLinesOfAllNodes / lines.size());
  for (const auto& [node, own] : lines) choose_log_lines(own, latest_fault, each, shown);
  choose_lines_with_subject(input, lines, shown);
  std::sort(shown.begin(), shown.end(),
            [](const StoredEvent* a, const StoredEvent* b) { return a->index < b->index; });
  shown.erase(std::unique(shown.begin(), shown.end()), shown.end());
  page.blank();
  page.line(fmt::format("  {} ({} of {} until then)", ink.bold("What the nodes logged"),
                        shown.size() - faults, count_text(total, "line")));
  for (const StoredEvent* event : shown) {
    const bool is_fault = !event->is_log && event->kind != EventKind::kCrash;
    const std::string lead = fmt::format("    {:>9}  {:<4}", seconds_text(event->time),
                                         is_fault ? "" : node_name(input, event->node) + " ");
    page.hanging(lead, cut(text_in_log(*event), kMaxLogRows * (report_width() - lead.size() - 10)));
  }
}

}  // namespace seedbed
