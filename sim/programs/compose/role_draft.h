// RoleDraft: the role that a service becomes, while the parts of the translation fill it in.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "sim/programs/compose/project.h"

namespace seedbed::compose_file {

struct RoleDraft {
  // Adds `text` to the repeated field `name` of the role.
  void add(const std::string& name, std::string text, const Place& place) {
    fields.entry(name).append(Tree(std::move(text), place));
  }

  Service service;                    // a copy, from which a known image removes what it handles
  std::filesystem::path directory{};  // of the host, in which the commands start; absolute
  Words command{};
  Tree fields{};              // of run::Role, without its command and the service's variables
  std::string data_image{};   // a command that fills /data
  std::string stop_signal{};  // of the image
  bool is_known_image = false;
  bool is_stand_in = false;           // the server of a known image, and not one of its tools
  std::string ignored_build_steps{};  // of its Dockerfile, in words
  bool runs_in_image = false;
  bool lacks_program = false;  // the host does, for its command or its health check
  Tree options{Tree::Kind::kMapping, service.keys.place};  // further fields of options.service
};

// The way from the folder `start` to `target`, so that a project can be moved. It is absolute if
// the two have only the root in common.
inline std::string path_from(const std::filesystem::path& start,
                             const std::filesystem::path& target) {
  std::error_code ignored;
  const std::filesystem::path from = weakly_canonical(start, ignored);
  const std::filesystem::path to = weakly_canonical(target, ignored);
  const bool are_related = from.has_relative_path() && to.has_relative_path() &&
                           *from.relative_path().begin() == *to.relative_path().begin();
  return (are_related ? to.lexically_relative(from) : target).string();
}

}  // namespace seedbed::compose_file
