// Alerts: findings as a build server shows them. sarif.h and annotations.h write them out.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace seedbed {

// A line of a user's program.
struct SourceLine {
  std::string file{};  // as from_repository() gives it; empty if it is unknown
  uint32_t line = 0;
};

struct Alert {
  std::string rule;        // the check that broke, or else how the run ended
  std::string kind;        // the verdict; "coverage" for a gap; the outcome of a reproducer
  std::string subject;     // the scenario with its mutant, or the reproducer
  std::string file;        // of the subject, as from_repository() gives it
  bool is_error = true;    // false for a warning: nothing broke, but too little was tested
  std::string message;     // may have several lines
  std::string reproduce;   // the command that shows the finding again; may be empty
  std::string reproducer;  // the file that the hunt records for the finding; may be empty
  std::string page;        // the page of that reproducer; may be empty
  SourceLine source{};     // of the assertion that failed
};

struct Alerts {
  std::vector<Alert> all;
  // Why the command did not finish its work; empty if it did. A missing alert then proves nothing.
  std::string failure;
  // Why the work that it finished is inconclusive or incomplete, a sentence each.
  std::vector<std::string> warnings{};
  int exit_code = 0;
};

// Where the alert points: at its assertion, or else at the first line of its subject.
SourceLine location_of(const Alert& alert);

// "at src/bank.py:27" with a line end; empty if the line is unknown.
std::string source_text(const SourceLine& source);

// "raft/crashes: VoteDurable".
std::string title_of(const Alert& alert);

// The message, followed by a line each for the command and the page.
std::string body_of(const Alert& alert);

}  // namespace seedbed
