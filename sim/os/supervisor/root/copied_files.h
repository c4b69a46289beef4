// CopiedFiles: the files that the COPY lines of a Dockerfile would put into an image. Nothing is
// really copied: each look-up asks the sources, the last one first.
#pragma once

#include <sys/types.h>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/os/supervisor/root/ignore_rules.h"

namespace seedbed {
struct ClosedEnvironment;
}

namespace seedbed::guest {

struct Location;

class CopiedFiles {
 public:
  struct Copy {
    std::string source;  // a canonical path of the host
    std::string target;
    std::optional<mode_t> permissions;
    // Replaces the results of RUN lines: of the entries of `source`, it has only the folders and
    // the executable files, but also those that are ignored.
    bool has_build_results = false;
  };

  CopiedFiles() = default;
  // `closed` may be null.
  CopiedFiles(std::vector<Copy> copies, IgnoreRules ignored,
              std::shared_ptr<const ClosedEnvironment> closed);

  // Both take a canonical path, and may throw CallError.
  Location find(const std::string& path) const;
  void list(const std::string& directory, std::map<std::string, mode_t>& listing) const;

 private:
  Location find_in(const Copy& copy, const std::string& path) const;

  std::vector<Copy> copies_;
  IgnoreRules ignored_;
  std::shared_ptr<const ClosedEnvironment> closed_;
};

}  // namespace seedbed::guest
