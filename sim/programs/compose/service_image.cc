#include "sim/programs/compose/service_image.h"

#include <fmt/format.h>

#include "sim/programs/compose/mounts.h"

namespace seedbed::compose_file {
namespace {

// These would give another image, and Seedbed does not pass them on.
constexpr const char* kRefusedBuildKeys[] = {"additional_contexts", "dockerfile_inline", "secrets",
                                             "ssh"};

Tree build_fields(const RoleDraft& role) {
  constexpr std::string_view kRemedy =
      "Seedbed cannot build this: run `docker compose build`, and give the service `x-seedbed: "
      "{image: docker://NAME}`";
  const Tree& build = role.service.keys["build"];
  if (!role.service.build_context.starts_with('/')) build["context"].refuse(kRemedy);
  for (const char* const key : kRefusedBuildKeys) {
    if (!build[key].is_null()) build[key].refuse(kRemedy);
  }
  Tree fields(Tree::Kind::kMapping, build.place);
  fields.set("context", path_from(role.directory, role.service.build_context));
  for (const char* const key : {"dockerfile", "target"}) {
    if (!build[key].is_null()) fields.set(key, build[key].text());
  }
  for (const auto& [name, value] : role.service.build_arguments)
    fields.entry("arg").append({fmt::format("{}={}", name, value), build.place});
  return fields;
}

}  // namespace

Tree run_in_image(RoleDraft& role, const std::string& image, Warnings& warnings) {
  const Service& service = role.service;
  Tree fields(Tree::Kind::kMapping, service.keys.place);
  if (!image.empty()) {
    fields.set("image", image);
  } else if (!service.build_context.empty()) {
    fields.set("build", build_fields(role));
  } else if (!service.image.empty()) {
    fields.set("image", "docker://" + service.image);
  } else {
    service.keys.refuse("a service needs an image, a build or a command");
  }
  role.command = service.command.value_or(Words());
  if (service.entrypoint) {
    for (const std::string& word : service.entrypoint->empty() ? Words{""} : *service.entrypoint)
      fields.entry("entrypoint").append({word, fields.place});
  }
  for (const char* key : {"working_dir", "user"}) {
    if (!service.keys[key].text().empty()) fields.set(key, service.keys[key].text());
  }
  for (const Tree& group : service.keys["group_add"].as_list())
    fields.entry("group_add").append(group);
  role.runs_in_image = true;
  add_mounts(role, warnings);
  return fields;
}

}  // namespace seedbed::compose_file
