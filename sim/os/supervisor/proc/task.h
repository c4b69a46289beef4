// Task: a process or thread as /proc shows it, with the texts of its files. The use of memory and
// processor time is constant, because the real figures differ between runs.
#pragma once

#include <string>
#include <string_view>

#include "sim/os/supervisor/proc/entries.h"

namespace seedbed::guest::proc {

struct Task {
  const std::string& name() const { return thread == nullptr ? process.name : thread->name; }
  // False for a zombie, and for init.
  bool has_memory() const { return process.host_id != 0 && !process.status; }
  // The file of that name that the host has for the process; empty unless has_memory().
  std::string host_text(std::string_view file) const;

  std::string limits() const;
  std::string maps() const;
  std::string stat() const;
  std::string statm() const;
  std::string status() const;

  const Call& call;  // of the reader
  const Process& process;
  int id = 0;
  const Thread* thread = nullptr;  // null if it has ended, and for init
};

}  // namespace seedbed::guest::proc
