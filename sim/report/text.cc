#include "sim/report/text.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/history/printable.h"

namespace seedbed {
namespace {

constexpr size_t kLabelWidth = 14;

std::string label_lead(std::string_view label) {
  return fmt::format("  {:<{}}", label, kLabelWidth - 2);
}

// Takes the first line off `rest`: as many words as fit, or as much of a single one.
std::string_view take_line(std::string_view& rest, size_t width) {
  const size_t fitting = leading_columns(rest, width).size();
  size_t end = fitting;
  if (fitting < rest.size()) {
    end = rest.rfind(' ', fitting);
    if (end == std::string_view::npos || end == 0) end = fitting;
  }
  const std::string_view line = rest.substr(0, end);
  rest.remove_prefix(end);
  while (rest.starts_with(' ')) rest.remove_prefix(1);
  return line;
}

size_t& width_of_reports() {
  static size_t width = kReportWidth;
  return width;
}

}  // namespace

size_t report_width() { return width_of_reports(); }

void set_report_width(size_t columns) { width_of_reports() = std::max<size_t>(columns, 60); }

std::string seconds_text(Duration duration) {
  const int64_t milliseconds = duration.count() / 1'000'000;
  const int64_t size = milliseconds < 0 ? -milliseconds : milliseconds;
  return fmt::format("{}{}.{:03} s", milliseconds < 0 ? "-" : "", size / 1000, size % 1000);
}

std::string seconds_text(Time time) { return seconds_text(time - kStart); }

std::string count_text(uint64_t count) {
  std::string digits = fmt::format("{}", count);
  for (size_t at = digits.size(); at > 3; at -= 3) digits.insert(at - 3, 1, ',');
  return digits;
}

std::string count_text(uint64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count_text(count), noun, count == 1 ? "" : "s");
}

std::string plain(std::string_view text) {
  std::string result(text);
  for (char& c : result) {
    if (c == kHardBlank || c == '\n' || c == '\t' || c == '\r') c = ' ';
  }
  return printable(result);
}

std::string cut(std::string_view text, size_t width) {
  const std::string_view fitting = leading_columns(text, width);
  if (fitting.size() == text.size() || width < 3) return std::string(fitting);
  return std::string(leading_columns(text, width - 2)) + "..";
}

std::string list_text(const std::vector<std::string>& entries, size_t width) {
  std::string text;
  for (size_t i = 0; i < entries.size(); ++i) {
    const std::string entry = cut(entries[i], width);
    if (i > 0 && text.size() + entry.size() > width - 20) {
      return text + fmt::format(" and {} more", entries.size() - i);
    }
    text += (text.empty() ? "" : ", ") + entry;
  }
  return text;
}

std::string Ink::dress(std::string_view code, std::string_view text) const {
  return on_ ? fmt::format("\x1b[{}m{}\x1b[0m", code, text) : std::string(text);
}

void Page::paragraph(size_t indent, std::string_view text) {
  hanging(std::string(indent, ' '), text);
}

void Page::item(std::string_view label, std::string_view text) { hanging(label_lead(label), text); }

void Page::verbatim(std::string_view label, std::string_view text) {
  const std::string lead = label_lead(label);
  if (lead.size() + text.size() <= report_width()) return line(lead + plain(text));
  // A line of its own, as far to the left as it can stand.
  if (!label.empty()) line(lead.substr(0, lead.find_last_not_of(' ') + 1));
  line("    " + plain(text));
}

void Page::hanging(std::string_view lead, std::string_view text) {
  // Breaks first, so that hard blanks are no place for it.
  std::string clean;
  for (size_t at = text.find(kHardBlank); at != std::string_view::npos;
       at = text.find(kHardBlank)) {
    clean += plain(text.substr(0, at)) + kHardBlank;
    text.remove_prefix(at + 1);
  }
  clean += plain(text);
  const size_t indent = display_width(lead);
  std::string_view rest = clean;
  std::string begin(lead);
  const size_t width = report_width() - std::min(indent, report_width() / 2);
  do {
    begin += take_line(rest, width);
    line(plain(begin));
    begin.assign(indent, ' ');
  } while (!rest.empty());
}

std::string duration_text(std::chrono::seconds duration) {
  const int64_t seconds = duration.count();
  if (seconds < 60) return fmt::format("{}s", seconds);
  if (seconds < 3600) return fmt::format("{}m", (seconds + 30) / 60);
  return fmt::format("{}h{:02}m", seconds / 3600, seconds % 3600 / 60);
}

}  // namespace seedbed
