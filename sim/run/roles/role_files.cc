#include "sim/run/roles/role_files.h"

#include <fmt/format.h>

#include <filesystem>
#include <stdexcept>

#include "sim/core/guard.h"
#include "sim/history/formats/plain_text.h"
#include "sim/os/process/host/file_bytes.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed {

std::string text_of_file(const run::Scenario& data, const run::Role& role,
                         const run::RoleFile& file) {
  constexpr uintmax_t kMaxTemplateBytes = uintmax_t{1} << 20;
  if (file.template_().empty()) return file.text();
  const ChildDoor door;
  const auto path = std::filesystem::path(command_of(data, &role).directory) / file.template_();
  std::error_code error;
  if (file_size(path, error) > kMaxTemplateBytes) {
    throw std::runtime_error(fmt::format("the template {}: {}", path.string(),
                                         error ? error.message() : "it is larger than 1 MiB"));
  }
  const std::optional<std::string> bytes = file_bytes(path);
  if (!bytes) throw std::runtime_error(fmt::format("{} cannot be read", path.string()));
  return plain_text(*bytes);
}

}  // namespace seedbed
