// WriteGuard: stops a native program at its first attempt to change a file, before that has any
// effect. All other system calls run at full speed. See seccomp_unotify(2).
//
//   WriteGuard guard;
//   start_natively({.words = words, .guard = &guard});
//   if (is_readable(guard.descriptor()) && guard.holds_change()) ...
#pragma once

#include <string>

#include "sim/os/process/native/descriptor.h"

namespace seedbed {

class WriteGuard {
 public:
  // False before Linux 5.5, on other processors than x86-64, and under another such guard.
  static bool is_available();

  // The program may write to `own_file`, to devices, and to its own files in /proc. Throws
  // std::system_error.
  explicit WriteGuard(std::string own_file);

  // For start_natively(), in a new process that still shares its descriptors with this one. Makes
  // only system calls. Returns false, with errno, if it fails.
  bool install() const noexcept;

  // For poll(). It is readable while a call waits for holds_change(), and hangs up at the end.
  int descriptor() const { return listener_.get(); }
  // Handles one intercepted system call. A harmless call resumes. One that would change a file
  // stays blocked, and the result is true.
  bool holds_change() const;

 private:
  std::string own_file_;
  Descriptor listener_;
};

}  // namespace seedbed
