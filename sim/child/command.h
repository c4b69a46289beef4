// ChildCommand: a program and its arguments, as a user writes them.
//
//   words_of({.line = "java -cp 'my classes' Main"})   // java, -cp, my classes, Main
//
// No shell reads it. Quotes keep blanks within a word; every other character stands for itself.
#pragma once

#include <string>
#include <vector>

namespace seedbed {

struct ChildCommand {
  std::string line;
  std::string directory;  // in which it starts; empty: the current one
  // Changes to Seedbed's environment, in order: "NAME=VALUE" sets a variable, "NAME+=FOLDER"
  // appends to a list such as PATH, and "NAME" removes a variable.
  std::vector<std::string> environment = {};

  bool operator==(const ChildCommand&) const = default;
};

// None if a quote is left open.
std::vector<std::string> words_of(const ChildCommand& command);

// Whether it names a shared object ("./node.so"), which is loaded instead of started.
bool is_shared_object(const ChildCommand& command);

// Why it cannot be run, and what to do about it; empty if nothing is in the way.
std::string complaint_about(const ChildCommand& command);

}  // namespace seedbed
