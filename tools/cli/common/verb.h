// What a file needs to declare a verb or its options. Only source files include this header: CLI11
// takes long to compile, so the build puts all files that include it into one unit.
#pragma once

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>
#include <string>

namespace seedbed {

// Makes a verb: `examples` are shown below its options, with the name of this program for
// `seedbed`.
CLI::App& add_verb(CLI::App& app, const std::string& name, const std::string& what,
                   const std::string& examples);

}  // namespace seedbed
