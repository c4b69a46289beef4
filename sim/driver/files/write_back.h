// WriteBack: copies chosen files of one run to the host. All other writes end with their run.
//
//   WriteBack files(paths, directory);
//   own_inputs(scenario).keep_files = files.observer();
//   runner.run(scenario, seed);
//   files.finish();
#pragma once

#include <filesystem>
#include <optional>
#include <vector>

#include "sim/os/supervisor/run_state.h"

namespace seedbed {

class WriteBack {
 public:
  // Relative `paths` count from `directory`, which is the command's.
  WriteBack(std::vector<std::filesystem::path> paths, const std::filesystem::path& directory);
  ~WriteBack();
  WriteBack(const WriteBack&) = delete;
  WriteBack& operator=(const WriteBack&) = delete;

  // Null if there is nothing to copy.
  guest::KeepFiles* observer() { return keep_ ? &*keep_ : nullptr; }
  // Creates and overwrites files, but removes none. Throws OutputError or std::system_error.
  void finish();

 private:
  std::filesystem::path directory_;
  std::vector<std::filesystem::path> paths_;
  std::filesystem::path copies_;  // of all private files; empty if `paths_` is
  std::optional<guest::KeepFiles> keep_;
};

}  // namespace seedbed
