#include "sim/programs/compose/secrets/private_values.h"

#include <algorithm>

#include "sim/os/process/host/tool.h"
#include "sim/os/process/quoted_word.h"
#include "sim/os/secrets/secret_rules.h"
#include "sim/os/secrets/secrets.h"
#include "sim/os/secrets/short_secrets.h"

namespace seedbed::compose_file {

bool is_tracked_by_git(const std::filesystem::path& file) {
  std::error_code ignored;  // a tracked link may lead to a private file
  const std::filesystem::path real = weakly_canonical(file, ignored);
  const std::string line =
      "git -c core.fsmonitor=false --literal-pathspecs ls-files --error-unmatch -- ";
  return run_tool({line + as_one_word(real.filename().string()), real.parent_path()}).has_succeeded;
}

bool PrivateValues::is_public_file(const std::filesystem::path& file) const {
  return hides_ && is_tracked_by_git(file);
}

PrivateValues::PrivateValues(std::vector<std::string> public_names, std::string public_text)
    : hides_(true), public_names_(std::move(public_names)), public_text_(std::move(public_text)) {}

void PrivateValues::add(const std::string& name, const std::string& value) {
  const auto names_it = [&](const std::string& one) { return one == name || one == "*"; };
  if (std::ranges::any_of(public_names_, names_it)) return add_public_text(value);
  // Reports could not be read if the folders of this machine were masked in them.
  std::error_code ignored;
  const bool is_folder =
      name == "PATH" || (value.starts_with('/') && std::filesystem::is_directory(value, ignored));
  if (!is_switch_or_small_number(value) && !is_folder && referenced_secrets(value).empty() &&
      !has_word(public_text_, value))
    variables_.emplace(name, value);
}

bool PrivateValues::note_use(const std::string& name, const std::string& value) {
  const bool is_private = variables_.contains({name, value});
  if (is_private) ++uses_;
  return is_private;
}

std::string PrivateValues::hide(const std::string& name, const std::string& value) {
  if (!note_use(name, value) || !hides_) return value;
  // Two env files may give one name different values.
  return reference_to_secret(remember_among(hidden, name, value));
}

}  // namespace seedbed::compose_file
