// TemporaryRoot: the folder in which this process keeps the temporary files of its runs. A command
// has one for itself and all its workers, and removes it at its end. A worker that may be killed
// gets one within that. TMPDIR cannot say so, because programs inherit it.
//
//   const auto pattern = TemporaryRoot::path(error) / "seedbed-node-XXXXXX";
#pragma once

#include <filesystem>

namespace seedbed {

class TemporaryRoot {
 public:
  // Gives this process a root under TMPDIR, which is made at its first use. The destructor removes
  // it, and so do SIGINT, SIGTERM, SIGHUP and SIGPIPE where they end the process. One at a time.
  TemporaryRoot();
  ~TemporaryRoot();
  TemporaryRoot(const TemporaryRoot&) = delete;
  TemporaryRoot& operator=(const TemporaryRoot&) = delete;

  // Without such an object, this is temp_directory_path().
  static std::filesystem::path path(std::error_code& error);
  static void move_to(const std::filesystem::path& folder);

  // For a handler of a signal that is about to end the process. Does nothing in a fork.
  static void remove() noexcept;
};

// Creates `parent`/`name`-XXXXXX, which only this user can read, and returns its absolute path.
// Empty at an error, which `errno` names.
std::filesystem::path make_unique_folder(const std::filesystem::path& parent, const char* name);

// Creates a folder under TMPDIR that only this user can read. Throws std::system_error, or
// HostExhausted on a full disk.
std::filesystem::path make_exec_folder();
// The same for a folder that ends with this command at the latest.
std::filesystem::path make_scratch_folder();

// Removes a file or a folder as far as possible, even one without permission to write. Follows no
// symbolic link.
void remove_tree(const std::filesystem::path& path);

}  // namespace seedbed
