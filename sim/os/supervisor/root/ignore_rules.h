// IgnoreRules: the patterns of a .dockerignore file, which keep files out of a build context.
//
//   const IgnoreRules rules("/srv/shop", {"**/*.log", "!keep.log"});
//   rules.ignores("/srv/shop/api/debug.log", false)   // true
#pragma once

#include <string>
#include <vector>

namespace seedbed::guest {

class IgnoreRules {
 public:
  IgnoreRules() = default;
  // `context` is canonical. The last pattern that matches a path, or a folder above it, decides.
  IgnoreRules(std::string context, const std::vector<std::string>& patterns);

  // A folder stays if an exception could match something in it.
  bool ignores(const std::string& path, bool is_folder) const;

 private:
  struct Rule {
    std::vector<std::string> names;  // "**" is any number of them
    bool is_exception = false;
  };

  std::string context_;
  std::vector<Rule> rules_;
};

// IgnoreRules knows `**` only as a whole name. This spells out what Docker makes of it in other
// places: `**.log` becomes `**/*.log`, for example. A pattern may become several.
std::vector<std::string> plain_ignore_patterns(const std::vector<std::string>& patterns);

}  // namespace seedbed::guest
