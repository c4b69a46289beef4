#include "tools/cli/help.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/report/text.h"
#include "tools/cli/common/verb.h"

namespace seedbed {
namespace {

constexpr size_t kNames = 26;  // columns for names of options and verbs

// Makes the spaces in commands, within parentheses or backquotes, non-breaking.
std::string with_whole_commands(std::string text, std::string_view program) {
  for (const auto& [open, close] : {std::pair('(', ')'), {'`', '`'}}) {
    const std::string begin = fmt::format("{}{} ", open, program);
    for (size_t at = text.find(begin); at != std::string::npos; at = text.find(begin, at + 1)) {
      const size_t end = std::min(text.find(close, at + 1), text.size());
      std::replace(text.begin() + static_cast<std::ptrdiff_t>(at),
                   text.begin() + static_cast<std::ptrdiff_t>(end), ' ', kHardBlank);
    }
  }
  return text;
}

// Formats a name with its description beside it, or below it if the name is long.
std::string entry(const std::string& name, std::string text) {
  std::replace(text.begin(), text.end(), '\n', ' ');
  Page page;
  std::string lead = fmt::format("  {:<{}}", name, kNames - 2);
  if (name.size() + 4 > kNames) {
    page.line("  " + name);
    lead.assign(kNames, ' ');
  }
  page.hanging(lead, with_whole_commands(std::move(text), "seedbed"));
  return page.take();
}

class HelpFormatter final : public CLI::Formatter {
 public:
  std::string make_option(const CLI::Option* option, bool is_positional) const override {
    std::string name = make_option_name(option, is_positional);
    if (option->get_type_size() != 0 && !is_positional) name += ' ' + option->get_type_name();
    if (option->get_expected_max() > 1 && is_positional) name += "...";
    return entry(name, make_option_desc(option));
  }
  std::string make_subcommand(const CLI::App* verb) const override {
    return entry(verb->get_name(), verb->get_description());
  }
  std::string make_description(const CLI::App* app) const override {
    Page page;
    page.paragraph(0, app->get_description());
    return page.take();
  }
};

}  // namespace

std::shared_ptr<CLI::Formatter> help_formatter() { return std::make_shared<HelpFormatter>(); }

std::string message_text(std::string_view lead, std::string_view what, size_t columns) {
  if (columns == 0 || lead.size() + what.size() <= columns) {
    return fmt::format("{}{}\n", lead, what);
  }
  const size_t before = report_width();
  set_report_width(columns);
  Page page;
  page.paragraph(
      0, fmt::format("{}{}", lead,
                     with_whole_commands(std::string(what), lead.substr(0, lead.find(':')))));
  set_report_width(before);
  return page.take();
}

}  // namespace seedbed
