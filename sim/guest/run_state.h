// RunState: what the supervised programs of one run have in common, and what outlives their
// crashes: the files of each node, and the log of system calls.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sim/child/command.h"
#include "sim/guest/call_log.h"
#include "sim/guest/files/lock_table.h"

namespace seedbed::guest {

class FileTree;

class RunState {
 public:
  RunState() = default;
  // Hands the log to take_last_log() and last_output(), and the files to a KeepFiles.
  ~RunState();
  RunState(const RunState&) = delete;
  RunState& operator=(const RunState&) = delete;

  // The files of `node`, which runs `command`. The `shared` paths are relative to the command's
  // directory. Throws ChildFailure if that does not exist.
  std::shared_ptr<FileTree> files_of(const std::string& node, const ChildCommand& command,
                                     const std::vector<std::string>& shared);
  // The node's next program starts without private files.
  void discard_files(const std::string& node);
  // The run will be repeated, so the destructor hands nothing over.
  void abandon() { is_abandoned_ = true; }
  const std::shared_ptr<CallLog>& log() const { return log_; }

 private:
  std::map<std::string, std::shared_ptr<FileTree>> files_;
  std::shared_ptr<LockTable> shared_locks_ = std::make_shared<LockTable>();
  std::string written_file_;  // of those that were discarded
  std::string directory_;     // in which the programs start
  bool is_abandoned_ = false;
  std::shared_ptr<CallLog> log_ = std::make_shared<CallLog>();
};

// The log of the run that ended last in this process, once. Empty if it supervised no program.
CallLog take_last_log();
// What the programs of that run put out. Null if it had none.
std::shared_ptr<const OutputLog> last_output();
// The path of some file that a node wrote in that run; empty if none did.
const std::string& file_written_in_last_run();

// The first run that ends while one exists copies the private files of each node into
// `folder`/NODE.
class KeepFiles {
 public:
  explicit KeepFiles(std::string folder);
  ~KeepFiles();
  KeepFiles(const KeepFiles&) = delete;
  KeepFiles& operator=(const KeepFiles&) = delete;

  // Why a copy has failed; empty if none has.
  const std::string& error() const { return error_; }

 private:
  friend class RunState;

  std::string folder_;
  std::string error_;
};

}  // namespace seedbed::guest
