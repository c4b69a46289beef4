// Program: one life of a node's process, step by step: a message goes in, and what it prints until
// it is done comes out. How its end is known is its level:
//
//   cooperative   its first message has a field `sim`, and it ends each step with `done`
//   unmodified    all its threads sleep (sim/child/threads.h)
//   real time     it is not known: virtual time keeps pace with the real one
#pragma once

#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "protocols/maelstrom/body.h"
#include "sim/child/child.h"
#include "sim/core/time.h"

namespace seedbed::maelstrom {

enum class Level { kCooperative, kUnmodified, kRealTime };

// A message that a program has printed.
struct Output {
  std::string src;  // may be empty
  std::string dest;
  Json body;
  std::optional<Duration> timeout;  // after which it wants an error instead of the reply
};

// It printed what the protocol does not allow. what() is a predicate.
class BadOutput : public std::runtime_error {
 public:
  BadOutput(const std::string& what, const char* due) : std::runtime_error(what), due_(due) {}
  const char* due() const { return due_; }

 private:
  const char* due_;
};

// Throws BadOutput.
Output parse_output(const std::string& line);
// A number of milliseconds, of at most a day. Throws BadOutput.
Duration parse_duration(const Json& milliseconds);

// Its functions throw ChildFailure and BadOutput.
class Program {
 public:
  Program(const ChildCommand& command, const ChildLimits& limits, bool real_time);
  ~Program();
  Program(const Program&) = delete;
  Program& operator=(const Program&) = delete;

  // The first message is `init`.
  std::vector<Output> step(const Json& message);
  // In real time: lets so much of it pass.
  std::vector<Output> pass(Duration time);
  // Known after the first step.
  std::optional<Level> level() const { return level_; }
  std::string take_stderr() { return child_->take_errors(); }

 private:
  void read_greeting(std::vector<Output>* outputs);
  void read_until_done(std::vector<Output>* outputs);

  std::unique_ptr<Child> child_;
  bool real_time_;
  std::optional<Level> level_;
  bool can_restart_ = false;  // it can replace itself by a fresh process
  bool in_step_ = false;
};

}  // namespace seedbed::maelstrom
