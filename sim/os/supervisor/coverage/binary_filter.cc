#include "sim/os/supervisor/coverage/binary_filter.h"

#include <fmt/format.h>
#include <fnmatch.h>

#include <filesystem>
#include <system_error>
#include <utility>

#include "sim/os/process/variables.h"
#include "sim/os/supervisor/code/runtime_files.h"

namespace seedbed::guest {
namespace {

// In the extended notation of fnmatch(3).
constexpr const char* kSystemLibraryPaths = "?(/usr)/lib?(64)/*.so?(.*)";
constexpr const char* kSystemToolPaths = "?(/usr)/?(s)bin/*";
constexpr const char* kShellToolNames =
    "@(sh|bash|dash|ksh|zsh|busybox|coreutils|?([gm])awk|base64|basename|cat|chgrp|chmod|chown|cmp|"
    "cp|curl|cut|date|dd|df|diff|dirname|du|echo|env|expr|false|find|flock|getconf|getent|getopt|"
    "grep|gzip|head|hostname|id|install|jq|kill|ldconfig|ln|locale|ls|md5sum|mkdir|mkfifo|mktemp|"
    "mv|nc?(.*)|nice|nohup|nproc|od|paste|pgrep|printenv|printf|ps|pwd|readlink|realpath|rm|rmdir|"
    "sed|seq|setsid|sha*sum|shuf|sleep|sort|stat|stdbuf|sync|tail|tar|tee|test|timeout|touch|tr|"
    "true|truncate|uname|uniq|wc|wget|which|whoami|xargs|yes)";

bool path_fits(const std::string& path, const char* pattern) {
  return fnmatch(pattern, path.c_str(), FNM_EXTMATCH) == 0;
}

bool file_name_fits(const std::string& path, const char* pattern) {
  return path_fits(std::filesystem::path(path).filename(), pattern);
}

}  // namespace

bool is_covered_by_default(const std::string& path) {
  if (is_library_of_interpreter(path)) return false;
  if (path_fits(path, kSystemToolPaths)) return !file_name_fits(path, kShellToolNames);
  return !path_fits(path, kSystemLibraryPaths);
}

BinaryPattern::BinaryPattern(std::string text) : text_(std::move(text)) {
  const bool is_path = text_.find('/') != std::string::npos;
  std::error_code ignored;
  resolved_ = weakly_canonical(
      std::filesystem::absolute(is_path ? text_ : find_on_path(text_, "", {}), ignored), ignored);
}

bool BinaryPattern::matches(const std::string& path) const {
  if (path == resolved_) return true;
  if (text_.find('/') == std::string::npos) return file_name_fits(path, text_.c_str());
  return path_fits(path, text_.c_str()) || path_fits(path, resolved_.c_str());
}

}  // namespace seedbed::guest
