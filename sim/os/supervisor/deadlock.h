// Deadlocks among the threads of a node, and what each thread waits for.
//
//   check_lock_cycles(kernel);                                   // throws Deadlock
//   if (!may_be_woken(kernel)) print(describe_threads(kernel));  // if no thread has a timer
#pragma once

#include <string>
#include <utility>

#include "sim/os/process/child.h"

namespace seedbed::guest {

struct Kernel;

struct Deadlock : ChildFailure {
  Deadlock(const std::string& waits, std::string dump)
      : ChildFailure("is deadlocked: " + waits, Cause::kDeadlock), threads(std::move(dump)) {}

  std::string threads;  // as from describe_threads()
};

// Throws Deadlock if two or more threads of a process wait for each other without a timeout, in
// glibc's pthread_mutex_lock() or pthread_join().
void check_lock_cycles(const Kernel& kernel);

// True if the disk or a timer of TCP may still end a wait.
bool may_be_woken(const Kernel& kernel);

// For each thread a line that says what it waits for, and an indented line for each frame.
std::string describe_threads(const Kernel& kernel);

}  // namespace seedbed::guest
