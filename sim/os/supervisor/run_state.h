// RunState: what the supervised programs of one run have in common, and what outlives their
// crashes: the files of each node, and the log of system calls.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sim/os/process/command.h"
#include "sim/os/supervisor/call_log.h"
#include "sim/os/supervisor/files/lock_table.h"

namespace seedbed {

// RunResult::programs. It is complete when the run's nodes have been destroyed.
struct ProgramResults {
  guest::CallLog log;
  std::string written_file;  // the path of some file that a node wrote; empty if none did
};

}  // namespace seedbed

namespace seedbed::guest {

class FileTree;

class RunState {
 public:
  RunState() = default;
  // Completes results(), and hands the files to the run's KeepFiles.
  ~RunState();
  RunState(const RunState&) = delete;
  RunState& operator=(const RunState&) = delete;

  // The files of `node`, which runs `command`. The `shared` paths are relative to the command's
  // directory. Throws ChildFailure if that does not exist.
  std::shared_ptr<FileTree> files_of(const std::string& node, const ChildCommand& command,
                                     const std::vector<std::string>& shared);
  bool has_files(const std::string& node) const { return files_.contains(node); }
  // The node's next program starts without private files.
  void discard_files(const std::string& node);
  // The run will be repeated, so the destructor hands nothing over.
  void abandon() { is_abandoned_ = true; }
  const std::shared_ptr<CallLog>& log() const { return log_; }
  const std::shared_ptr<ProgramResults>& results() const { return results_; }

 private:
  std::map<std::string, std::shared_ptr<FileTree>> files_;
  std::shared_ptr<LockTable> shared_locks_ = std::make_shared<LockTable>();
  std::string written_file_;  // of those that were discarded
  std::string directory_;     // in which the programs start
  bool is_abandoned_ = false;
  std::shared_ptr<CallLog> log_ = std::make_shared<CallLog>();
  std::shared_ptr<ProgramResults> results_ = std::make_shared<ProgramResults>();
};

// What the programs of a run put out. Null if it had none.
std::shared_ptr<const OutputLog> output_in(const std::shared_ptr<ProgramResults>& results);

// A run that has one among its inputs copies the private files of each node into `folder`/NODE.
struct KeepFiles {
  std::string folder;
  std::string error = {};  // why a copy has failed; empty if none has
};

}  // namespace seedbed::guest
