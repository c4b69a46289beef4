// The one function that starts a program on the real machine, outside of any simulation. The rule
// `native-start` of tests/tidy bans other ways, and lists each caller with its reason.
//
//   const pid_t child = start_natively({.words = {"git", "status"}, .environment = variables});
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

namespace seedbed {

class WriteGuard;

struct NativeProgram {
  struct Passed {
    int ours = -1;
    int theirs = -1;
  };

  std::vector<std::string> words;             // never empty
  std::string executable = {};                // empty: the first word, found on Seedbed's PATH
  std::vector<std::string> environment = {};  // "NAME=VALUE"
  std::string directory = {};                 // empty: the current one
  std::vector<Passed> descriptors = {};
  bool has_own_group = false;  // of processes, so that it gets no signals from the terminal
  const WriteGuard* guard = nullptr;
};

// Without a guard, the program can change whatever this process can. To protect the user's files,
// then call it within PrivateProject::run(). Throws std::system_error.
pid_t start_natively(NativeProgram program);

struct NativeResult {
  bool has_succeeded = false;
  std::string output;  // stdout
};

// Blocks. Runs `words` with the variables and the stderr of this process, without input and without
// limits. Throws std::system_error.
NativeResult run_natively(std::vector<std::string> words);

}  // namespace seedbed
