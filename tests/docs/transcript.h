// Transcripts: what pages show of a terminal, held against the program.
//
//   ```console
//   $ tools/seedbed run raft/calm --seed 1
//   PASS  raft/calm  seed 1
//   ...
//   ```
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace seedbed::docs {

struct Transcript {
  std::string command;              // behind "$ "
  std::vector<std::string> output;  // as shown, a line each
};

// Of all blocks of `console`, in their order.
std::vector<Transcript> transcripts(std::string_view page);

// The first shown line that does not stand in the output behind the ones before it; empty if there
// is none. "..." stands for any lines, and at the end of a line for any rest of it; between two
// lines without it nothing may be left out.
std::string first_difference(const Transcript& transcript, std::string_view output);

}  // namespace seedbed::docs
