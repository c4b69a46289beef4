// PrivateProject: lets a step such as a build run natively, without changing the user's files.
//
//   PrivateProject project({.root = repository, .build_folders = {{"target", "pom.xml"}}});
//   const std::string log = project.run([] { return run_natively({"mvn", "compile"}).output; });
//   project.discarded();   // the changes outside of the build folders
//
// The step sees an overlay of the project, or a copy at another path where overlays are refused.
// Outside of the project it can change only caches and temporary folders. The home folder has an
// overlay too if that is possible, and Landlock denies all other writes.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/process/native/build_folder.h"
#include "sim/os/process/native/file_changes.h"

namespace seedbed {

class PrivateProject {
 public:
  struct Options {
    std::filesystem::path root;  // canonical; holds the working directory
    // Changes in these folders are kept, unless they were made in a copy. The results of a build
    // may hold its paths, and the user's next build must not find those of a copy.
    std::vector<BuildFolder> build_folders = {};
    // Changes at or below these two are always kept. A cache that is absent is created.
    std::vector<std::filesystem::path> caches = {};
    std::vector<std::filesystem::path> kept = {};
    // Seedbed's own folders, which the step changes directly.
    std::vector<std::filesystem::path> own_folders = {};
    // Where a step sees the root of a copy; empty: a temporary place. Afterwards it is a link to
    // the real root, so that the paths in built files lead to the project.
    std::filesystem::path root_of_copy = {};
    std::function<void(std::string_view sentence)> note = [](std::string_view) {};
  };

  // Throws std::system_error.
  explicit PrivateProject(Options options);
  ~PrivateProject();
  PrivateProject(const PrivateProject&) = delete;
  PrivateProject& operator=(const PrivateProject&) = delete;

  // Blocks. Calls `step` in a fork that has the private files, and returns its result. Processes
  // that it leaves behind are killed. A later step sees the changes. Throws std::system_error.
  std::string run(const std::function<std::string()>& step);

  // `text` with the project's paths as a step needs them. Call it within the step.
  std::string inside(std::string text) const;
  // The inverse, for what a step has written.
  std::string outside(std::string text) const;
  // The TMPDIR of the steps, if it is not that of this process; otherwise empty.
  std::filesystem::path replaced_temporary_folder() const;

  const std::filesystem::path& root() const { return options_.root; }
  // The changes of all steps that were not kept, and the folder that has their files.
  const FileChanges& discarded() const { return discarded_; }
  std::filesystem::path written_files() const;

 private:
  // Returns nothing if the overlay was refused.
  std::optional<std::string> run_in_fork(const std::function<std::string()>& step);
  std::vector<std::filesystem::path> enter_overlays();
  std::vector<std::filesystem::path> enter_copy() const;
  void make_copy();
  void keep_changes();
  void mark_as_stale(const std::vector<std::filesystem::path>& built) const;
  bool is_shared(const std::filesystem::path& path) const;
  bool is_kept(const std::filesystem::path& relative) const;
  void add_real_folder(const std::filesystem::path& folder);

  Options options_;
  std::filesystem::path scratch_;
  std::filesystem::path home_;                       // canonical; may be empty
  std::vector<std::filesystem::path> real_folders_;  // canonical; a step changes them directly
  bool has_real_temporary_folder_ = false;
  std::filesystem::file_time_type start_;  // by the clock of the file systems
  std::string refusal_;                    // of the overlay
  std::optional<FolderCopy> copy_;
  FileChanges discarded_;
};

}  // namespace seedbed
