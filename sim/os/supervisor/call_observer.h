// CallObserver: sees the system calls of all processes of a Kernel, before they have any effect.
#pragma once

#include <string>

namespace seedbed::guest {

class Call;

class CallObserver {
 public:
  virtual ~CallObserver() = default;
  virtual void before_call(const Call& call) = 0;
  // For each step in resolving a path. `path` is canonical.
  virtual void before_lookup(const Call& call, const std::string& path) = 0;
  // A call that would create a thread waits while this is false.
  virtual bool allows_new_thread() { return true; }
};

}  // namespace seedbed::guest
