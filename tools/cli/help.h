// Formats `--help` and error messages, word-wrapped to the terminal's width.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "tools/cli/common/context.h"

namespace seedbed {

// The formatter of the top-level command. Subcommands inherit it. It writes `program` in place of
// `seedbed` in the commands that descriptions and examples quote.
std::shared_ptr<CLI::Formatter> help_formatter(const std::string& program = "seedbed");

// Formats "seedbed: error: ...", wrapped to `columns`, or on one line if `columns` is 0. Commands
// in parentheses are never split.
std::string message_text(std::string_view lead, std::string_view what, size_t columns);

}  // namespace seedbed
