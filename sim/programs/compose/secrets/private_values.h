// PrivateValues: the values that a project takes from the shell, or from an env file that git does
// not track. Any of them may be a secret, so a stored scenario has a reference in its place. See
// docs/reference/secrets.md.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/os/process/variables.h"

namespace seedbed::compose_file {

// Blocks while git answers. False without git.
bool is_tracked_by_git(const std::filesystem::path& file);

class PrivateValues {
 public:
  // Hides nothing, and only counts uses.
  PrivateValues() = default;
  // `public_names` may have "*". A value that is a word of `public_text` is public too.
  PrivateValues(std::vector<std::string> public_names, std::string public_text);

  // Blocks while git says whether it tracks `file`. False without git, or if nothing is hidden.
  bool is_public_file(const std::filesystem::path& file) const;

  // The variable has a private origin.
  void add(const std::string& name, const std::string& value);

  // The project uses the variable. Returns a reference to its value, or the value if that is
  // public.
  std::string hide(const std::string& name, const std::string& value);
  // The same in an env file. Returns true if the value is private.
  bool note_use(const std::string& name, const std::string& value);
  size_t uses() const { return uses_; }

  // The private values that the project uses, by the names in their references.
  Variables hidden;

 private:
  bool hides_ = false;
  std::vector<std::string> public_names_;
  std::string public_text_;
  std::set<std::pair<std::string, std::string>> variables_;
  size_t uses_ = 0;
};

}  // namespace seedbed::compose_file
