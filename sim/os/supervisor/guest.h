// Guest: an unmodified Linux program under the supervisor, with all the processes that it starts.
// Its time, entropy and thread switches come from a Port, so that it repeats with them.
//
//   Guest guest({.command = {.line = "./node"}, .files = std::make_shared<FileTree>()}, port);
//   guest.write_input("a line\n");
//   std::optional<Duration> wake_up = guest.run(port);
//   guest.take_line();
//
// The program's clock is never behind the Port's, and runs ahead of it while the program computes.
// The caller lets virtual time catch up before it acts on the output. Each function goes through
// the guard's ChildDoor. The supervisor is no sandbox. See docs/reference/programs.md.
#pragma once

#include <sys/resource.h>
#include <sys/types.h>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/time.h"
#include "sim/os/process/child.h"
#include "sim/os/supervisor/credentials.h"
#include "sim/os/supervisor/epoch.h"
#include "sim/os/supervisor/port.h"
#include "sim/os/supervisor/root/command_purpose.h"

namespace seedbed::guest {

class CallLog;
class DataDirectory;
class FileTree;
class RestartTemplate;
struct Command;
struct Kernel;
namespace net {
class NetworkStack;
}

// What has the process id 1.
enum class ProcessOne {
  kPlaceholder,  // it runs no program, and reaps all orphans
  kDockerInit,   // the same, but it hands its signals and its output to the main process
  kMainProcess,  // as in a container
};

struct GuestOptions {
  const std::string& shown_name() const { return host_name.empty() ? name : host_name; }

  ChildCommand command;
  ChildLimits limits;
  std::string name = "localhost";  // of the machine
  std::string host_name = {};      // what programs are told instead of `name`, unless it is empty
  int first_process_id = 100;
  int processors = 4;               // that the program is told of
  Duration start_delay{};           // by which the program's clock is ahead at its start
  std::shared_ptr<FileTree> files;  // must be set
  std::shared_ptr<CallLog> log;     // may be null
  // Null: the program has no sockets but socket pairs.
  std::shared_ptr<net::NetworkStack> network = nullptr;
  // Read-only files in /proc/seedbed: their texts, by name.
  std::map<std::string, std::string> published = {};
  std::shared_ptr<DataDirectory> data = nullptr;  // in `files`; null: /data is nothing special
  Credentials credentials = {};                   // with which commands start
  Duration uptime_offset = kUptimeAtStart;        // the machine's monotonic clock, minus the Port's
  Duration wall_time_at_start = kWallTimeAtStart;
  bool finds_lock_cycles = false;  // run() throws Deadlock (deadlock.h)
  Duration min_sleep{};            // see Wait::slack
  // The same for all incarnations of the machine; may be null.
  std::shared_ptr<RestartTemplate> restart_template = nullptr;
  ProcessOne process_one = ProcessOne::kPlaceholder;
  // Of commands: their limits by resource, where those are not the usual ones, and prctl(2)'s flag.
  std::map<int, rlimit> resource_limits = {};
  bool has_no_new_privileges = false;
};

// The constructor and run() throw ChildFailure if the program dies or exceeds a limit.
class Guest {
 public:
  Guest(GuestOptions options, Port& port);
  // A machine without a program: `options.command` is ignored, and start() adds commands.
  struct WithoutProgram {};
  Guest(GuestOptions options, Port& port, WithoutProgram /*tag*/);
  // Kills the program.
  ~Guest();
  Guest(const Guest&) = delete;
  Guest& operator=(const Guest&) = delete;

  enum class Start {
    kAfresh,
    kWithTemplate,  // continues GuestOptions::restart_template, or else makes it
  };
  // Starts a command beside those that run already (command.h); it runs with the next run(). The
  // end of a command is no failure. Throws ChildFailure if it cannot be started. Only one main
  // command may run at a time.
  std::shared_ptr<Command> start(const ChildCommand& line, Port& port, Start how = Start::kAfresh,
                                 CommandPurpose purpose = CommandPurpose::kOfNode);
  enum class Receivers { kAll, kFirstProcess };
  // Sends a signal to the processes of `command`.
  void send_signal(const Command& command, int number, Receivers receivers = Receivers::kAll);

  void write_input(std::string_view bytes);
  enum class Until {
    kIdle,
    kLine,  // also stop as soon as stdout has a line
  };
  // Runs the program until all its threads wait, or for a slice of virtual time. Returns the time
  // of the Port's clock at which to call it again; nothing if only input can wake the program.
  std::optional<Duration> run(Port& port, Until until = Until::kIdle);
  // The program's monotonic clock, on the scale of the Port's.
  Duration now() const;
  // Moves the program's clock forward to `time`, without waiting for the Port's.
  void skip_to(Duration time);
  uint64_t calls() const;
  // Grows whenever the programs do something for which those of another Guest may wait.
  uint64_t activity() const;

  // For the thread that a FunctionPort has made wait, which runs again only after end_hold(). The
  // time since begin_hold() is reported like a stall.
  void begin_hold(Port& port);
  void report_hold(Port& port);
  void end_hold();

  // Sets GuestOptions::finds_lock_cycles.
  void watch_for_lock_cycles();
  // True if the last run() left all threads waiting for something other than a timer or the disk.
  bool is_stuck() const;
  // What each thread waits for, with its stack.
  std::string describe_threads() const;
  // Sends SIGQUIT to the processes of Go and Java, which then print their own stacks. Returns false
  // if there are none.
  bool ask_runtimes_for_stacks();

  // The next line of stdout that is not blank. take_line() also removes it.
  std::optional<std::string_view> peek_line() const;
  std::optional<std::string> take_line();
  // What take_line() has not returned.
  std::string_view unread_output() const;
  // Removes all that the program has written to stderr.
  std::string take_errors();
  // Removes all that the program has written to its record file (files/record_file.h).
  std::string take_records();

  // Derives the program's future entropy from the Port anew.
  void reseed(Port& port);
  // Gives a program that waits for input a new place: another node, or another run. The command and
  // the limits of `options` must be the same.
  void move_to(GuestOptions options, Port& port);
  // Ends the supervision of all processes, and leaves them stopped for a debugger
  // (sim/os/process/node_programs.h). The process that ran last comes first.
  std::vector<pid_t> freeze();
  const GuestOptions& options() const;
  // False in a fork of the process that started the program.
  bool is_ours() const;

 private:
  std::unique_ptr<Kernel> kernel_;
  bool is_idle_ = false;  // the last run() returned nothing
};

// Undoes what running a program does to the calling thread for speed: the thread is pinned to one
// processor, and traps the same instructions. Call it before starting a process without the
// supervisor. The destructor of Guest calls it too.
void release_supervisor();

// Whether this machine lets Seedbed supervise programs. It is found out once.
struct Support {
  std::string
      obstacle;  // what is refused, such as "ptrace: Operation not permitted"; empty: nothing
  bool fixes_addresses = false;  // false: address randomization cannot be switched off
};
const Support& support();

}  // namespace seedbed::guest
