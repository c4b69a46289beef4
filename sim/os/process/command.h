// ChildCommand: a program and its arguments, as a user writes them.
//
//   words_of({.line = "java -cp 'my classes' Main"})   // java, -cp, my classes, Main
//
// No shell is involved. Quotes keep blanks within a word; every other character is literal.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace seedbed {

struct ChildCommand {
  std::string line;
  std::string directory;  // the working directory; empty: the current one
  // Changes to Seedbed's environment, in order: "NAME=VALUE" sets a variable, "NAME+=FOLDER"
  // appends to a list such as PATH, "NAME^=FOLDER" prepends, and "NAME" removes a variable.
  std::vector<std::string> environment = {};
  // If set, these "NAME=VALUE" stand for Seedbed's environment in a program without the supervisor.
  std::optional<std::vector<std::string>> closed_environment = std::nullopt;

  bool operator==(const ChildCommand&) const = default;
};

// Splits the command into words. Returns none if a quote is left open.
std::vector<std::string> words_of(const ChildCommand& command);

// True if the command names a shared object ("./node.so"), which is loaded instead of started.
bool is_shared_object(const ChildCommand& command);

// Explains why the command cannot run, and how to fix that. Empty if it can run.
std::string complaint_about(const ChildCommand& command);

}  // namespace seedbed
