// Finds the lines of the user's own code on the stack of a stopped thread, in any language.
//
//   const UsersLines lines = users_lines_of(kernel, thread, 3);
//   if (!lines.frames.empty()) print(lines.frames.front());   // "put at shop.py:15"
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/os/supervisor/kernel.h"

namespace seedbed::guest {

struct UsersLines {
  std::vector<std::string> frames;  // in words, the innermost first
  // The innermost frame of a library that the first one has called. Empty if there is none, or only
  // such as the caller's line explains: a lock, a system call, the JDK or Python's packages.
  std::string library;
};

UsersLines users_lines_of(const Kernel& kernel, const Thread& thread, size_t max_frames);

// Call it when `thread` opens the file whose name is at `path`. Build tools put the user's classes
// into folders and libraries into jars, so only the user's are opened one by one.
void note_class_file(const Thread& thread, Address path);

}  // namespace seedbed::guest
