// Project: the services of Compose files, as `docker compose config` resolves them.
//
//   const Project project = read_project({"compose.yaml"}, environment);
//   for (const Service& service : project.services) use(service.name, service.environment);
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "sim/os/process/variables.h"
#include "sim/programs/compose/command_words.h"
#include "sim/programs/compose/tree.h"

namespace seedbed::compose_file {

struct Dependency {
  std::string service;
  std::string condition;  // "service_started", "service_healthy" and so on
  Place place;
  bool is_required = true;
  std::string role = {};  // of that service
};

// A volume, a secret or a config.
struct Mount {
  std::string key;     // of the service: "volumes", "secrets" or "configs"
  std::string type;    // "volume", "bind", "tmpfs", "external", or "text" with `content`
  std::string source;  // the name of a volume, which may be empty, or an absolute path
  std::string target;
  std::string content;
  bool is_read_only = false;
  Place place;
  Tree options = {};       // a mapping that may have `mode`, `uid`, `gid`, `size` and `nocopy`
  bool is_shared = false;  // see mark_shared_volumes()
};

struct Service {
  std::string name;
  std::string image;
  std::string build_context;  // an absolute path or a URL; empty without `build`
  Variables build_arguments;
  std::optional<Words> entrypoint;
  std::optional<Words> command;
  Variables environment;
  std::vector<Dependency> depends_on;  // on services of the project
  Words health_test;                   // "CMD" or "CMD-SHELL" first; empty if there is none
  std::string restart;
  int replicas = 1;
  std::vector<Mount> mounts;
  std::vector<std::string> networks;  // sorted
  std::vector<std::string> aliases;   // further host names
  Tree keys;                          // all that the files say, in the form of long_syntax.h
  std::string role = {};              // the name of its role; see name_roles()
  bool has_optional_health = false;   // only dependencies that are not required wait for it
};

struct Project {
  std::string name;               // as Docker derives it
  std::filesystem::path folder;   // absolute
  std::vector<Service> services;  // of the active profiles, in the order of the files
  Tree keys;                      // of the top level
  Warnings warnings;
  Variables made_up_secrets;    // see read_project_for_run()
  bool lacks_env_file = false;  // likewise
  Variables hidden_values;      // see PrivateValues
  // A digest of the documents after their interpolation, of the env files that git tracks, and of
  // the Dockerfiles. It depends neither on the project's folder nor on a secret.
  uint64_t written = 0;
};

// Where the Dockerfile of a service with `build` is, unless it is inline.
std::filesystem::path dockerfile_of(const Service& service);

// True if the name ends in .yaml or .yml.
inline bool is_compose_file(const std::filesystem::path& path) {
  return path.extension() == ".yaml" || path.extension() == ".yml";
}

// What programs get for secrets. For a real value, the scenario has a reference.
enum class SecretValues { kMadeUp, kReal };

// `files` is as for merge_files(). Throws ConfigError.
Project read_project(const std::vector<std::filesystem::path>& files, const Variables& environment);
// The same, but with made-up values in place of secrets (secrets/). The values that
// were `stored` with a reproducer are the defaults for unset variables and a missing env file.
Project read_project_for_run(const std::vector<std::filesystem::path>& files,
                             const Variables& environment, const Variables& stored = {},
                             SecretValues values = SecretValues::kMadeUp);

}  // namespace seedbed::compose_file
