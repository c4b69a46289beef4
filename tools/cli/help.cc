#include "tools/cli/help.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/core/strings.h"
#include "sim/report/text.h"
#include "tools/cli/common/verb.h"

namespace seedbed {
namespace {

// The columns at which descriptions begin.
constexpr size_t kOptionHelpColumn = 26;
constexpr size_t kVerbHelpColumn = 14;

// Makes the spaces in commands, within parentheses or backquotes, non-breaking.
std::string with_whole_commands(std::string text, std::string_view program) {
  for (const auto& [open, close] : {std::pair("(", ')'), {"(try: ", ')'}, {"`", '`'}}) {
    const std::string begin = fmt::format("{}{} ", open, program);
    for (size_t at = text.find(begin); at != std::string::npos; at = text.find(begin, at + 1)) {
      const size_t end = std::min(text.find(close, at + 1), text.size());
      std::replace(text.begin() + static_cast<std::ptrdiff_t>(at),
                   text.begin() + static_cast<std::ptrdiff_t>(end), ' ', kHardBlank);
    }
  }
  return text;
}

class HelpFormatter final : public CLI::Formatter {
 public:
  explicit HelpFormatter(std::string program) : program_(std::move(program)) {
    label("Positionals", "Arguments");
    label("SUBCOMMAND", "COMMAND");
  }

  std::string make_help(const CLI::App* app, std::string name,
                        CLI::AppFormatMode mode) const override {
    const std::string footer = app->get_footer();
    return make_description(app) + make_usage(app, name) + make_positionals(app) +
           make_subcommands(app, mode) + option_groups(*app) +
           (footer.empty() ? "" : fmt::format("\n{}\n", with_program_name(footer)));
  }
  std::string make_option(const CLI::Option* option, bool is_positional) const override {
    std::string name = make_option_name(option, is_positional);
    if (option->get_type_size() != 0 && !is_positional) name += ' ' + option->get_type_name();
    if (option->get_expected_max() > 1 && is_positional) name += "...";
    return entry(name, kOptionHelpColumn, make_option_desc(option));
  }
  std::string make_subcommand(const CLI::App* verb) const override {
    const std::string text = verb->get_description();
    return entry(verb->get_name(), kVerbHelpColumn, text.substr(0, text.find('\n')));
  }
  std::string make_description(const CLI::App* app) const override {
    Page page;
    for (const std::string& paragraph : split_words(app->get_description(), "\n")) {
      page.paragraph(0, with_whole_commands(with_program_name(paragraph), program_));
      page.blank();
    }
    return page.take();
  }

 private:
  // Replaces `seedbed` where it begins a command, but not in `--to seedbed` or in a path.
  std::string with_program_name(std::string text) const {
    for (const char* before : {"  ", "(", "`"}) {
      const std::string from = fmt::format("{}seedbed ", before);
      const std::string to = fmt::format("{}{} ", before, program_);
      for (size_t at = text.find(from); at != std::string::npos;
           at = text.find(from, at + to.size())) {
        text.replace(at, from.size(), to);
      }
    }
    return text;
  }

  // Formats a name with its description at `column`, on the next line if the name is long.
  std::string entry(const std::string& name, size_t column, const std::string& text) const {
    Page page;
    std::string lead = fmt::format("  {:<{}}", name, column - 2);
    if (name.size() + 4 > column) {
      page.line("  " + name);
      lead.assign(column, ' ');
    }
    page.hanging(lead, with_whole_commands(with_program_name(text), program_));
    return page.take();
  }

  // The groups in the order of their declaration, and then the options that have none.
  std::string option_groups(const CLI::App& app) const {
    const auto options_in = [&](const std::string& group) {
      return app.get_options([&](const CLI::Option* option) {
        return option->nonpositional() && option->get_group() == group;
      });
    };
    const std::string ungrouped = app.get_help_ptr()->get_group();
    std::string text;
    for (const std::string& group : app.get_groups()) {
      // CLI11 hides an option by giving it an empty group.
      if (!group.empty() && group != ungrouped) text += make_group(group, false, options_in(group));
    }
    return text +
           make_group(text.empty() ? "Options" : "Other options", false, options_in(ungrouped));
  }

  std::string program_;
};

}  // namespace

std::shared_ptr<CLI::Formatter> help_formatter(const std::string& program) {
  return std::make_shared<HelpFormatter>(program);
}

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
