#include "sim/guest/coverage/binary_filter.h"

#include <fnmatch.h>

#include <cstdint>
#include <filesystem>
#include <system_error>
#include <utility>

#include "sim/child/variables.h"

namespace seedbed::guest {
namespace {

// In the extended notation of fnmatch(3).
constexpr const char* kInterpreterNames =
    "@(@(python|pypy|ruby|perl|php|lua|luajit|tclsh)*([-0-9.])|java|node|nodejs|bun|deno|beam.smp|"
    "dotnet|mono)";
constexpr const char* kInterpreterParts =
    "*/@(lib?(64)/python[0-9]*|libpython*|jvm/*|*jdk*/lib/*|lib/ruby/*|libruby*|erts-*)";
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

bool is_interpreter_binary(const std::string& path) {
  // A user's own server is often called "node", but is much smaller than Node.js.
  constexpr uintmax_t kMinNodeBytes = uintmax_t{30} << 20;
  if (path.ends_with("/node") && !path_fits(path, kSystemToolPaths)) {
    std::error_code error;
    return path.ends_with("/bin/node") &&
           std::filesystem::file_size(path, error) >= kMinNodeBytes && !error;
  }
  return file_name_fits(path, kInterpreterNames);
}

bool is_covered_by_default(const std::string& path) {
  if (is_interpreter_binary(path) || path_fits(path, kInterpreterParts)) return false;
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
