// Transcripts: what pages show of a terminal, held against the program.
//
//   ```console
//   $ tools/seedbed run raft/calm --seed 1
//   PASS  raft/calm  seed 1
//   ...
//   ```
//
// Three comments, each on a line of its own, qualify the blocks below them:
//
//   <!-- numbers vary -->    in the next block, any number, hash or revision matches any other
//   <!-- needs: COMMAND -->  the rest of the page runs only if the shell command succeeds
//   <!-- full suite -->      the rest of the page runs only in the full suite
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace seedbed::docs {

struct Transcript {
  std::string command;              // behind "$ "
  std::vector<std::string> output;  // as shown, a line each
  std::string prerequisite;         // a shell command that must succeed first, or empty
  bool numbers_vary = false;
  bool is_for_full_suite = false;
};

// Of all blocks of `console`, in their order.
std::vector<Transcript> transcripts(std::string_view page);

// The first shown line that does not stand in the output behind the ones before it; empty if there
// is none. "..." stands for any lines, and within a line for any characters; between two
// lines without it nothing may be left out.
std::string first_difference(const Transcript& transcript, std::string_view output);

}  // namespace seedbed::docs
