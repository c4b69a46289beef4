// Spawned: a child process with pipes to it. The child and its descendants end with this object,
// and also when Seedbed is killed. Within a run, the caller must hold a ChildDoor.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <string>

#include "sim/os/process/command.h"

namespace seedbed {

class WriteGuard;

class Spawned {
 public:
  // `variable`, if given, is added to the environment: "NAME=VALUE". `guard` may be null. Throws
  // std::system_error.
  explicit Spawned(const ChildCommand& command, const std::string& variable = "",
                   const WriteGuard* guard = nullptr);
  ~Spawned();
  Spawned(const Spawned&) = delete;
  Spawned& operator=(const Spawned&) = delete;

  pid_t pid() const { return pid_; }
  // False in a fork of the child's parent. Such a fork must not use or kill the child.
  bool is_ours() const;

  // Our ends of the child's stdin, stdout and stderr; they never block.
  int input() const { return input_.write_end; }
  int output() const { return output_.read_end; }
  int errors() const { return errors_.read_end; }
  bool has_unread_input() const;
  // The process then reads the end of its stdin. input() is invalid afterwards.
  void close_input();

  // Returns a phrase such as "exited with status 1", or nothing while the child runs.
  std::optional<std::string> how_it_ended() const;
  // "status 1" or "signal 11". The child must have ended.
  std::string process_end() const;
  // True if it has exited with status 0.
  bool has_succeeded() const;
  // Call it once the child has failed. Nobody has seen its system calls, so this notes a shortage
  // of the host (sim/core/host/shortage.h) if there is other evidence of one.
  void note_shortage_behind_end() const;

 private:
  struct Pipe {
    Pipe();
    ~Pipe();
    Pipe(const Pipe&) = delete;
    Pipe& operator=(const Pipe&) = delete;
    int read_end = -1;
    int write_end = -1;
  };

  void start(const ChildCommand& command, const std::string& variable, const WriteGuard* guard);

  Pipe input_;  // we keep both ends, so that writing to a dead child raises no SIGPIPE
  Pipe output_;
  Pipe errors_;
  Pipe lifeline_;
  pid_t parent_;
  pid_t pid_ = 0;
  uint64_t kills_before_ = 0;  // out_of_memory_kills() at the start
};

}  // namespace seedbed
