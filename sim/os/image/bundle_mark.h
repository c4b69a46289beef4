// Tells a bundle (bundle.h) from other files, without the code that reads it.
#pragma once

#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>

namespace seedbed::container {

// The name of the first member, with which a tar archive begins.
inline constexpr std::string_view kBundleMark = "seedbed-bundle";

// Leaves a pipe unread.
inline bool is_bundle(const std::string& path) {
  if (std::error_code ignored; !std::filesystem::is_regular_file(path, ignored)) return false;
  std::string head(kBundleMark.size() + 1, '.');
  std::ifstream(path, std::ios::binary).read(head.data(), std::ssize(head));
  return head.starts_with(kBundleMark) && head.ends_with('\0');
}

}  // namespace seedbed::container
