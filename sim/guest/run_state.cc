#include "sim/guest/run_state.h"

#include <sys/utsname.h>

#include <filesystem>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "sim/child/child.h"
#include "sim/core/guard.h"
#include "sim/guest/code/places.h"
#include "sim/guest/environment.h"
#include "sim/guest/file_tree.h"
#include "sim/guest/guest.h"
#include "sim/guest/strace/strace.h"
#include "sim/guest/trace/arch.h"
#include "sim/guest/trace/launch.h"

namespace seedbed::guest {
namespace {

// Runs only write to these, so no run depends on them.
struct Observers {
  CallLog last_log;
  RunInputs last_inputs;
  std::shared_ptr<OutputLog> last_output;
  std::string written_file;
  KeepFiles* keep_files = nullptr;
};

Observers& observers() {
  static Observers state;
  return state;
}

}  // namespace

RunState::~RunState() {
  if (is_abandoned_) return;
  const ChildDoor door;
  Strace::stop();
  observers().last_output = std::make_shared<OutputLog>(std::move(log_->output()));
  observers().last_inputs = log_->all_inputs();
  observers().last_log = std::exchange(*log_, {});
  for (const auto& [node, files] : files_) {
    if (written_file_.empty()) written_file_ = files->any_private_file();
  }
  observers().written_file = written_file_;
  KeepFiles* const keep = std::exchange(observers().keep_files, nullptr);
  if (keep == nullptr) return;
  try {
    for (const auto& [node, files] : files_)
      files->copy_to(keep->folder_ + "/" + node, files->shown(directory_));
  } catch (const std::runtime_error& error) {
    keep->error_ = error.what();
  }
}

std::shared_ptr<FileTree> RunState::files_of(const std::string& node, const ChildCommand& command,
                                             const std::vector<std::string>& shared) {
  if (const auto found = files_.find(node); found != files_.end()) return found->second;
  const ChildDoor door;
  using enum OutputLog::Doubt;
  log_->output().note_program(shared.empty() ? kNone : kSharedPath);
  if (!support().fixes_addresses) log_->output().note_program(kRandomAddresses);
  std::vector<std::string> absolute;
  try {
    directory_ = start_directory(command);
    for (const std::string& path : shared) {
      std::string& full =
          absolute.emplace_back(weakly_canonical(std::filesystem::path(directory_) / path));
      if (full.size() > 1 && full.ends_with('/')) full.pop_back();
    }
  } catch (const std::system_error& error) {
    throw ChildFailure(std::string("could not be started: ") + error.what());
  }
  return files_[node] = std::make_shared<FileTree>(std::move(absolute), shared_locks_);
}

void RunState::discard_files(const std::string& node) {
  const auto discarded = files_.extract(node);
  if (discarded && written_file_.empty()) written_file_ = discarded.mapped()->any_private_file();
}

const std::string& file_written_in_last_run() { return observers().written_file; }

const RunInputs& last_inputs() { return observers().last_inputs; }

MachineFacts facts_of_machine() {
  utsname system{};
  uname(&system);
  return {.processor = arch::is_ported() ? arch::describe_processor() : system.machine,
          .kernel = system.release,
          .hides_rdrand = arch::is_ported() && arch::can_trap_cpuid(),
          .fixes_addresses = can_fix_addresses()};
}

bool may_use_rdrand(const std::string& file) { return may_use_random_instruction(file); }

CallLog take_last_log() { return std::exchange(observers().last_log, {}); }

std::shared_ptr<const OutputLog> last_output() {
  const std::shared_ptr<OutputLog>& output = observers().last_output;
  if (output == nullptr || !output->has_programs()) return nullptr;
  const ChildDoor door;
  output->add_mapped_files();  // only now, because most runs are never compared
  return output;
}

KeepFiles::KeepFiles(std::string folder) : folder_(std::move(folder)) {
  observers().keep_files = this;
}

KeepFiles::~KeepFiles() { observers().keep_files = nullptr; }

}  // namespace seedbed::guest
