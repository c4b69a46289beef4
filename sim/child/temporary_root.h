// The folder in which this process keeps the temporary files of its runs. A worker that may be
// killed gets one that its parent removes. TMPDIR cannot say so, because programs inherit it.
//
//   const auto pattern = TemporaryRoot::path(error) / "seedbed-node-XXXXXX";
#pragma once

#include <filesystem>
#include <system_error>

namespace seedbed {

class TemporaryRoot {
 public:
  // Like temp_directory_path(), until move_to() names another folder.
  static std::filesystem::path path(std::error_code& error) {
    return moved_.empty() ? std::filesystem::temp_directory_path(error) : moved_;
  }
  static void move_to(const std::filesystem::path& folder) { moved_ = folder; }

 private:
  static inline std::filesystem::path moved_;
};

}  // namespace seedbed
