// What a file needs to declare a verb or its options. Only source files include this header: CLI11
// takes long to compile, so the build puts all files that include it into one unit.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

namespace seedbed {

struct Context;

// Adds a verb to `app`. The first line of `what` is its summary in the list of verbs, and further
// lines are paragraphs of its own help. `examples` are shown below its options. The help replaces
// the command `seedbed` by the name of this program.
CLI::App& add_verb(CLI::App& app, const std::string& name, const std::string& what,
                   const std::string& examples);

// The help lists the options that are added to `verb` from now on under `heading`.
inline void start_group(CLI::App& verb, const std::string& heading) {
  verb.option_defaults()->group(heading);
}

// Adds --details to a verb that prints the summary of a run.
void add_details_flag(CLI::App& verb, bool& details);

// Returns `text` if this program can run Compose files and `exec`, and otherwise "". A program
// that a user has built around a protocol in C++ cannot.
std::string if_runs_programs(const Context& context, const std::string& text);

}  // namespace seedbed
