// Invariants:
//   1. No real folder holds the project or the home folder, unless the user has named it.
//   2. The host's project changes only in keep_changes(), after a step has ended.
#include "sim/os/process/native/private_project.h"

#include <fmt/format.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <system_error>
#include <utility>

#include "sim/core/check.h"
#include "sim/os/process/forked.h"
#include "sim/os/process/host/project.h"
#include "sim/os/process/native/confinement.h"
#include "sim/os/process/native/descriptor.h"
#include "sim/os/process/native/tool_caches.h"
#include "sim/os/process/process_tree.h"
#include "sim/os/process/temporary_root.h"
#include "sim/os/process/variables.h"

namespace seedbed {
namespace {

namespace fs = std::filesystem;

// The first byte of what the fork of a step returns.
constexpr char kStepHasRun = 'R';
constexpr char kOverlayWasRefused = 'O';
constexpr char kStepHasThrown = 'T';

// Empty if there is no such file.
fs::path canonical_or_empty(const fs::path& path) {
  std::error_code ignored;
  return fs::canonical(path, ignored);
}

// The absolute form of a path that need not exist, without a final slash.
fs::path without_links(const fs::path& path) {
  std::error_code ignored;
  return (weakly_canonical(absolute(path), ignored) / "").parent_path();
}

// In a user namespace, an overlay cannot copy up a file of another user or group.
bool is_ours_alone(const fs::path& folder) {
  struct stat status {};
  return geteuid() == 0 || (stat(folder.c_str(), &status) == 0 && status.st_uid == geteuid() &&
                            status.st_gid == getegid());
}

// The fork only waits for its programs, so the handler interrupts no allocation.
void end_step(int /*signal*/) {
  kill_descendants(getpid());
  _exit(0);
}

// A step must not outlive Seedbed, however that ends.
void end_step_with_parent() {
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) {
    if (std::signal(number, end_step) == SIG_IGN && number != SIGTERM) std::signal(number, SIG_IGN);
  }
  prctl(PR_SET_PDEATHSIG, SIGTERM);
}

// Makes a file that was written since `start` older than any source, and keeps the order of such
// files. A file with two names changes once.
void backdate(const fs::path& file, fs::file_time_type start) {
  constexpr std::chrono::years kAge{30};
  std::error_code ignored;
  if (!is_regular_file(symlink_status(file, ignored))) return;
  const fs::file_time_type time = last_write_time(file, ignored);
  if (time >= start) last_write_time(file, time - kAge, ignored);
}

}  // namespace

PrivateProject::PrivateProject(Options options)
    : options_(std::move(options)), scratch_(fs::canonical(make_scratch_folder())) {
  CHECK(options_.root.is_absolute() && options_.root.has_relative_path());
  Variables variables = variables_of_process();
  home_ = canonical_or_empty(variables["HOME"]);
  if (options_.root_of_copy.empty()) options_.root_of_copy = scratch_ / "root";
  const auto is_outside = [&](const fs::path& path) {
    return !lies_in(path.native(), options_.root.native());
  };
  for (BuildFolder& folder : options_.build_folders) {
    if (folder.name.is_relative()) continue;
    folder.name = without_links(folder.name);
    if (is_outside(folder.name)) options_.caches.push_back(folder.name);
  }
  std::error_code ignored;  // the tool will say what it lacks
  for (const fs::path& cache : options_.caches) {
    options_.kept.push_back(without_links(cache));
    if (is_outside(options_.kept.back())) create_directories(cache, ignored);
  }
  for (fs::path& path : options_.kept) {
    path = without_links(path);
    if (is_outside(path) && exists(path, ignored)) real_folders_.push_back(path);
  }
  for (const fs::path& cache : caches_of_tool("", variables)) {
    const fs::path path = canonical_or_empty(cache);
    if (is_outside(path)) add_real_folder(path);
  }
  for (const fs::path& folder : options_.own_folders) add_real_folder(fs::canonical(folder));
  const fs::path temporary = canonical_or_empty(fs::temp_directory_path());
  for (const fs::path& folder : {temporary, fs::path("/tmp"), fs::path("/var/tmp")})
    add_real_folder(canonical_or_empty(folder));
  has_real_temporary_folder_ = std::ranges::count(real_folders_, temporary) > 0;
  create_directory(scratch_ / "tmp");
  add_real_folder(scratch_ / "tmp");
  start_ = last_write_time(scratch_);
}

PrivateProject::~PrivateProject() { remove_tree(scratch_); }

void PrivateProject::add_real_folder(const fs::path& folder) {
  if (!folder.empty() && !lies_in(options_.root.native(), folder.native()) &&
      !lies_in(home_.native(), folder.native()))
    real_folders_.push_back(folder);
}

std::string PrivateProject::run(const std::function<std::string()>& step) {
  std::optional<std::string> result = copy_ ? std::nullopt : run_in_fork(step);
  if (!result) {
    if (!copy_) make_copy();
    const fs::path& root = options_.root_of_copy;
    fs::remove(root);
    fs::rename(scratch_ / "copy", root);
    result = run_in_fork(step);
    fs::rename(root, scratch_ / "copy");
    create_directory_symlink("/", root);
  }
  keep_changes();
  CHECK(result.has_value());
  return *std::move(result);
}

std::optional<std::string> PrivateProject::run_in_fork(const std::function<std::string()>& step) {
  const auto enter_and_run = [&] {
    const fs::path directory = fs::current_path();
    char outcome = copy_ ? kStepHasThrown : kOverlayWasRefused;
    try {
      std::vector<fs::path> writable = copy_ ? enter_copy() : enter_overlays();
      outcome = kStepHasThrown;
      fs::current_path(inside(directory));  // the old one lies under the mounts
      if (!has_real_temporary_folder_) setenv("TMPDIR", replaced_temporary_folder().c_str(), 1);
      writable.insert(writable.end(), real_folders_.begin(), real_folders_.end());
      writable.emplace_back("/dev");
      if (can_limit_writes()) limit_writes_to(writable);
      end_step_with_parent();
      return kStepHasRun + step();
    } catch (const std::system_error& error) {
      return outcome + std::string(error.what());
    }
  };
  const std::string result = result_in_fork(enter_and_run).value_or("");
  if (result.starts_with(kStepHasRun)) return result.substr(1);
  if (result.starts_with(kOverlayWasRefused)) {
    refusal_ = result.substr(1);
    return std::nullopt;
  }
  throw std::system_error(ECHILD, std::generic_category(),
                          "the native step: " + (result.empty() ? "killed" : result.substr(1)));
}

std::vector<fs::path> PrivateProject::enter_overlays() {
  if (!is_ours_alone(options_.root))
    throw std::system_error(EOVERFLOW, std::generic_category(), "a project of another owner");
  std::vector<Overlay> overlays;
  const auto add = [&](const fs::path& folder, const char* name) {
    if (!folder.has_relative_path()) return;
    // A volatile overlay cannot use its work folder twice.
    const fs::path work = scratch_ / fmt::format("work-{}-{}", name, getpid());
    create_directory(scratch_ / name, folder);
    create_directory(work);
    overlays.push_back({folder, scratch_ / name, work, /*is_required=*/overlays.empty()});
  };
  add(options_.root, "project");
  // The JVM needs /tmp whatever TMPDIR says.
  for (const auto& [folder, name] :
       {std::pair(home_, "home"), {without_links("/tmp"), "all-tmp"}}) {
    if (std::ranges::count(real_folders_, folder) == 0) add(folder, name);
  }
  return mount_overlays(overlays, real_folders_);
}

std::vector<fs::path> PrivateProject::enter_copy() const {
  for (const auto& [name, value] : variables_of_process())
    setenv(name.c_str(), inside(value).c_str(), 1);
  return {options_.root_of_copy};
}

void PrivateProject::make_copy() {
  options_.note(fmt::format(
      "no overlay is possible here ({}), so the step gets a copy of the project{}", refusal_,
      can_limit_writes() ? "" : ". The kernel lacks Landlock, so other paths are not protected"));
  std::vector<fs::path> linked = real_folders_;
  linked.push_back(scratch_);
  // Links within the copy name the place that it has during a step.
  fs::remove(options_.root_of_copy);
  linked.push_back(options_.root_of_copy);
  copy_.emplace(options_.root, options_.root_of_copy, std::move(linked));
  fs::rename(options_.root_of_copy, scratch_ / "copy");
}

fs::path PrivateProject::written_files() const {
  return copy_ ? scratch_ / "copy" / options_.root.relative_path() : scratch_ / "project";
}

bool PrivateProject::is_shared(const fs::path& path) const {
  const auto holds_it = [&](const fs::path& kept) { return lies_in(path.native(), kept.native()); };
  return std::ranges::any_of(options_.kept, holds_it);
}

bool PrivateProject::is_kept(const fs::path& relative) const {
  const fs::path path = options_.root / relative;
  if (is_shared(path)) return true;
  for (fs::path above = path; !copy_ && above != options_.root; above = above.parent_path()) {
    const auto is_this = [&](const BuildFolder& folder) {
      return above == above.parent_path() / folder.name &&
             (folder.beside.empty() || exists(above.parent_path() / folder.beside));
    };
    if (std::ranges::any_of(options_.build_folders, is_this)) return true;
  }
  return false;
}

void PrivateProject::keep_changes() {
  const fs::path written = written_files();
  discarded_ = copy_ ? copy_->changes_in(written) : changes_in_overlay({options_.root, written});
  std::vector<fs::path> built;
  for (auto change = discarded_.begin(); change != discarded_.end();) {
    const fs::path target = options_.root / change->first;
    // The step may have made a folder of a link, through which no change may reach the host.
    const fs::path folder = target.parent_path();
    if (!is_kept(change->first) || weakly_canonical(folder) != folder) {
      ++change;
      continue;
    }
    if (change->second == FileChange::kRemoved) {
      remove_tree(target);
    } else {
      create_directories(folder);
      place_entry(written / change->first, target);
      if (!is_shared(target)) built.push_back(target);
    }
    change = discarded_.erase(change);
  }
  if (!discarded_.empty()) mark_as_stale(built);
}

// A build folder records that the build is done. That is untrue on the host if a generated source
// was discarded, and the user's next build would not generate it.
void PrivateProject::mark_as_stale(const std::vector<fs::path>& built) const {
  for (const fs::path& file : built) backdate(file, start_);
  for (const BuildFolder& folder : options_.build_folders) {
    if (folder.name.is_relative() || lies_in(folder.name.native(), options_.root.native()))
      continue;
    std::error_code ignored;
    for (const auto& entry : fs::recursive_directory_iterator(folder.name, ignored))
      backdate(entry.path(), start_);
  }
}

std::string PrivateProject::inside(std::string text) const {
  if (!copy_) return text;
  const std::string& root = options_.root.native();
  return with_folder_replaced(std::move(text), root, options_.root_of_copy.native() + root);
}

std::string PrivateProject::outside(std::string text) const {
  const std::string prefix = options_.root_of_copy.native() + "/";
  for (size_t at = 0; copy_ && (at = text.find(prefix, at)) != std::string::npos;)
    text.erase(at, prefix.size() - 1);
  return text;
}

fs::path PrivateProject::replaced_temporary_folder() const {
  return has_real_temporary_folder_ ? fs::path() : scratch_ / "tmp";
}

}  // namespace seedbed
