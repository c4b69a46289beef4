#include "sim/os/supervisor/run_state.h"

#include <sys/utsname.h>

#include <filesystem>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "sim/core/guard.h"
#include "sim/os/process/child.h"
#include "sim/os/process/host/program_inputs.h"
#include "sim/os/supervisor/code/places.h"
#include "sim/os/supervisor/environment.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/guest.h"
#include "sim/os/supervisor/trace/arch.h"
#include "sim/os/supervisor/trace/launch.h"

namespace seedbed::guest {

RunState::~RunState() {
  if (is_abandoned_) return;
  const ChildDoor door;
  results_->log = std::exchange(*log_, {});
  for (const auto& [node, files] : files_) {
    if (written_file_.empty()) written_file_ = files->any_private_file();
  }
  results_->written_file = written_file_;
  KeepFiles* const keep = ProgramScope::inputs().keep_files;
  if (keep == nullptr) return;
  try {
    for (const auto& [node, files] : files_)
      files->copy_to(keep->folder + "/" + node, files->shown(directory_));
  } catch (const std::runtime_error& error) {
    keep->error = error.what();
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

MachineFacts facts_of_machine() {
  utsname system{};
  uname(&system);
  return {.processor = arch::is_ported() ? arch::describe_processor() : system.machine,
          .kernel = system.release,
          .hides_rdrand = arch::is_ported() && arch::can_trap_cpuid(),
          .fixes_addresses = can_fix_addresses()};
}

bool may_use_rdrand(const std::string& file) { return may_use_random_instruction(file); }

std::shared_ptr<const OutputLog> output_in(const std::shared_ptr<ProgramResults>& results) {
  if (results == nullptr || !results->log.output().has_programs()) return nullptr;
  const ChildDoor door;
  OutputLog& output = results->log.output();
  output.add_mapped_files();  // only now, because most runs are never compared
  return {results, &output};
}

}  // namespace seedbed::guest
