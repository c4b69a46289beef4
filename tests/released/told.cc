#include "tests/released/told.h"

#include <algorithm>
#include <set>
#include <sstream>
#include "tests/pattern/pattern.h"

namespace seedbed::released {
namespace {

constexpr int kLastVerdict = 2;  // greater exit codes are errors

std::vector<std::string> matches(const std::string& text, const Regex& pattern) {
  std::vector<std::string> all;
  for (const RegexMatch& match : pattern.search_all(text)) {
    all.push_back(match[0]);
  }
  return all;
}

// "CommitTermRule:" and the like.
std::vector<std::string> broken_promises(const std::string& text) {
  static const Regex kName(R"(\b[A-Z][a-z]+[A-Z]\w*:)");
  return matches(text, kName);
}

// Each finding with its command on one line, wherever the terminal's width broke it.
std::vector<std::string> listed(const std::string& text) {
  static const Regex kSpace(R"(\s+)"), kFinding(R"(\S.*?--seed \w+)");
  return matches(kSpace.replace(text, " "), kFinding);
}

// Of each line that says what was judged: the word that it begins with, and its numbers.
std::vector<std::string> judged(const std::string& text) {
  static const std::set<std::string> kRows = {"PASS",   "VIOLATION", "INCONCLUSIVE", "read",
                                              "judged", "because",   "claim",        "tried"};
  static const Regex kNumber(R"(\d+)");
  std::vector<std::string> facts;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    std::string fact;
    std::istringstream(line) >> fact;
    if (!kRows.contains(fact) && broken_promises(fact).empty()) continue;
    for (const std::string& number : matches(line, kNumber)) fact += " " + number;
    facts.push_back(fact);
  }
  return facts;
}

std::vector<std::string> facts(const std::string& verb, const std::string& output) {
  if (verb == "check") return judged(output);
  if (verb == "list") return listed(output);
  return broken_promises(output);
}

}  // namespace

std::vector<Told> told_in(std::string_view text) {
  static const Regex kStatus(R"(\(exit status (\d+)\))");
  std::vector<Told> all;
  std::istringstream lines{std::string(text)};
  bool inside = false;
  for (std::string line; std::getline(lines, line);) {
    RegexMatch match;
    if (line.starts_with("$ ")) {
      all.push_back({.command = line.substr(2)});
      inside = true;
    } else if (inside && kStatus.matches(line, &match)) {
      all.back().status = std::stoi(match[1]);
      inside = false;
    } else if (inside) {
      all.back().output += line + "\n";
    }
  }
  return all;
}

std::string lost(const Told& then, const Told& now) {
  std::string program, verb, file;
  std::istringstream(then.command) >> program >> verb >> file;
  const bool runs =
      verb == "run" || verb == "hunt" || (verb == "replay" && !file.ends_with("repro"));
  if (runs ? now.status > kLastVerdict : now.status != then.status) {
    return "exit status " + std::to_string(now.status) + ", not " + std::to_string(then.status);
  }
  if (runs) return "";
  std::string missing;
  const std::vector<std::string> told = facts(verb, now.output);
  for (const std::string& fact : facts(verb, then.output)) {
    if (std::find(told.begin(), told.end(), fact) == told.end()) missing += fact + "\n";
  }
  return missing;
}

}  // namespace seedbed::released
