// A Mermaid sequence diagram. Its arrows are horizontal, so a message is drawn where it arrives or
// is dropped, and at its send only if the excerpt has neither.
#include <fmt/format.h>

#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "sim/history/printable.h"
#include "sim/report/export/run_format.h"
#include "sim/report/text.h"

namespace seedbed {
namespace {

constexpr size_t kMermaidColumns = 70;
constexpr size_t kMermaidNoteColumns = 400;
// An arrow names the time of its send if the message took at least this long.
constexpr Duration kLabelledDelay = std::chrono::milliseconds(20);

// Writes as an entity code each character that Mermaid, HTML or Markdown could act on. Mermaid uses
// U+FB02 and U+00B6 internally to mark entity codes, and it takes them for colours in a line that
// has the word "style" or "classDef".
std::string mermaid_text(std::string_view text) {
  constexpr std::string_view kReserved = "#;<>&%$`@\\~^";
  std::string escaped;
  while (!text.empty()) {
    const Utf8Character character = decode_utf8(text);
    const uint32_t code = character.code;
    const bool is_reserved =
        code < 0x80 ? kReserved.find(text.front()) != std::string_view::npos ||
                          text.starts_with("style") || text.starts_with("classDef")
                    : code == 0xfb02 || code == 0xb6 || code == 0x2028 || code == 0x2029;
    escaped +=
        is_reserved ? fmt::format("#{};", code) : std::string(text.substr(0, character.size));
    text.remove_prefix(character.size);
  }
  return escaped;
}

// A long note, in lines.
std::string mermaid_paragraph(std::string_view text) {
  const std::string kept = cut(text, kMermaidNoteColumns);
  std::string lines;
  for (std::string_view rest = kept; !rest.empty();) {
    std::string_view line = leading_columns(rest, kMermaidColumns);
    const size_t blank = line.rfind(' ');
    if (line.size() < rest.size() && blank != std::string_view::npos)
      line = line.substr(0, blank + 1);
    lines += (lines.empty() ? "" : "<br>") + mermaid_text(line);
    rest.remove_prefix(line.size());
  }
  return lines;
}

// Names of nodes could be keywords, so they are only aliases.
std::string participant_of(NodeId node) { return fmt::format("p{}", number(node)); }

std::string mermaid_arrow(const ExportedEvent& event) {
  const bool is_received = event.kind == EventKind::kReceive;
  std::string text = event.label;
  if (event.kind == EventKind::kSend) text += " (arrival not shown)";
  if (event.send != kNoEvent && event.time - event.sent >= kLabelledDelay)
    text += fmt::format(" (sent {})", seconds_text(event.sent));
  if (!event.content.empty()) text += ": " + event.content;
  return fmt::format("  {}{}{}: {} {}\n", participant_of(is_received ? event.peer : event.node),
                     is_received                      ? "->>"
                     : event.kind == EventKind::kDrop ? "--x"
                                                      : "--)",
                     participant_of(is_received ? event.node : event.peer),
                     seconds_text(event.time), mermaid_text(cut(text, kMermaidColumns)));
}

}  // namespace

std::string write_mermaid(const ExportedRun& run) {
  std::set<NodeId> nodes;
  std::set<EventIndex> ended_sends;
  for (const ExportedEvent& event : run.events) {
    nodes.insert({event.node, event.peer});
    ended_sends.insert(event.send);
  }
  if (nodes.size() > 1) nodes.erase(kWorld);
  if (nodes.empty()) nodes.insert(kWorld);
  std::string diagram = "sequenceDiagram\n";
  for (const NodeId node : nodes) {
    diagram += fmt::format("  participant {} as {}\n", participant_of(node),
                           mermaid_text(cut(run.name_of(node), kMermaidColumns)));
  }
  std::string everyone = participant_of(*nodes.begin());
  if (nodes.size() > 1) everyone += "," + participant_of(*nodes.rbegin());
  const auto note = [&](NodeId node, const std::string& text) {
    return fmt::format("  Note over {}: {}\n", node == kWorld ? everyone : participant_of(node),
                       text);
  };
  // Each text begins with words of ours, because Mermaid gives a leading "wrap:" a meaning.
  std::string heading = "run " + mermaid_paragraph(run.title);
  for (const std::string& line : preamble_of(run)) heading += "<br>" + mermaid_paragraph(line);
  diagram += note(kWorld, heading);
  for (const ExportedEvent& event : run.events) {
    if (event.peer == kWorld) {
      diagram += note(event.node, fmt::format("{} {}", seconds_text(event.time),
                                              mermaid_text(cut(event.label, kMermaidColumns))));
    } else if (!ended_sends.contains(event.index)) {
      diagram += mermaid_arrow(event);
    }
    if (event.finding.empty()) continue;
    diagram += "  rect rgba(255, 0, 0, 0.2)\n  " +
               note(event.node, mermaid_paragraph("FAILURE: " + event.finding)) + "  end\n";
  }
  return diagram;
}

}  // namespace seedbed
