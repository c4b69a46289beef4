#include "sim/programs/compose/project.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "sim/core/hash.h"
#include "sim/programs/compose/env_file.h"
#include "sim/programs/compose/project_files.h"
#include "sim/programs/compose/service_keys.h"
#include "sim/programs/compose/text_file.h"

namespace seedbed::compose_file {
namespace {

constexpr size_t kMaxServices = 100;

std::optional<Words> optional_words(const Tree& command, Warnings& warnings) {
  return command.is_null() ? std::nullopt : std::optional(words_in(command, warnings));
}

Words health_test_in(const Tree& check) {
  check.require_keys("test disable interval timeout retries start_period start_interval");
  const Tree& test = check["test"];
  if (check["disable"].boolean(false) || test.is_null()) return {};
  if (test.is_scalar()) return {"CMD-SHELL", test.text()};
  Words words = test.texts();
  if (words.empty() || words.front() == "NONE") return {};
  if (words.size() < 2 || (words.front() != "CMD" && words.front() != "CMD-SHELL"))
    test.refuse("expected NONE, or CMD or CMD-SHELL and a command");
  return words;
}

std::string restart_policy_in(const Tree& keys) {
  const Tree& policy = keys["deploy"]["restart_policy"];
  if (policy.is_null()) return keys["restart"].text();
  const std::string& condition = policy["condition"].text();
  if (condition == "none") return "no";
  if (condition.empty() || condition == "any") return "always";
  const int attempts = policy["max_attempts"].count(0);
  return attempts == 0 ? condition : fmt::format("{}:{}", condition, attempts);
}

// `depends_on`, with the services that other keys refer to.
Tree dependencies_in(const Tree& keys) {
  Tree all = keys["depends_on"];
  const auto add = [&](const std::string& name, const Place& place) {
    if (all.find(name) == nullptr) all.set(name, Tree(Tree::Kind::kMapping, place));
  };
  for (const char* const key : {"links", "volumes_from"}) {
    for (const Tree& item : keys[key].as_list()) {
      if (!item.text().starts_with("container:"))
        add(item.text().substr(0, item.text().find(':')), item.place);
    }
  }
  constexpr std::string_view kPrefix = "service:";
  for (const char* const key : {"network_mode", "ipc", "pid"}) {
    if (keys[key].text().starts_with(kPrefix))
      add(keys[key].text().substr(kPrefix.size()), keys[key].place);
  }
  return all;
}

class ServiceReader {
 public:
  ServiceReader(const MergedFiles& files, Reading& reading) : files_(files), reading_(reading) {
    const std::string* const list = VariableScope{&files.variables}.find("COMPOSE_PROFILES");
    std::set<std::string> profiles;
    if (list == nullptr || list->empty()) profiles.insert("");
    for (std::string profile : split(list == nullptr ? "" : *list, ',')) {
      std::erase(profile, ' ');
      profiles.insert(profile);
    }
    for (const Tree& service : files.tree["services"].entries()) {
      const std::vector<std::string> own = service["profiles"].texts();
      if (own.empty() || profiles.contains("*") ||
          std::ranges::any_of(own, [&](const auto& one) { return profiles.contains(one); }))
        active_.insert(service.key);
    }
  }

  bool is_active(const std::string& name) const { return active_.contains(name); }

  Service read(Tree keys) {
    require_service_keys(keys);
    const std::vector<std::string> list = keys["x-seedbed"]["ignore"].texts();
    const std::set<std::string> ignored(list.begin(), list.end());
    keys.erase_if([&](const Tree& entry) { return ignored.contains(entry.key); });
    Service service;
    service.name = keys.key;
    service.keys = keys;
    service.image = keys["image"].text();
    if (!keys["build"].is_null()) {
      const Tree& context = keys["build"]["context"];
      service.build_context = context.is_null() ? files_.folder.string() : context.text();
      service.build_arguments = variables_in(keys["build"]["args"]);
    }
    service.entrypoint = optional_words(keys["entrypoint"], reading_.warnings);
    service.command = optional_words(keys["command"], reading_.warnings);
    service.environment = environment_in(keys);
    service.health_test = health_test_in(keys["healthcheck"]);
    service.restart = restart_policy_in(keys);
    service.replicas = keys["deploy"]["replicas"].count(keys["scale"].count(1));
    read_dependencies(service);
    read_names(service);
    for (const Tree& volume : keys["volumes"].entries())
      service.mounts.push_back(volume_in(volume));
    for (const char* const key : {"secrets", "configs"}) {
      for (const Tree& file : keys[key].entries()) service.mounts.push_back(file_in(file, key));
    }
    return service;
  }

 private:
  Variables variables_in(const Tree& mapping) {
    Variables own;
    for (const Tree& variable : mapping.entries()) {
      if (variable.key.empty() || variable.key.ends_with('+'))
        variable.place.refuse(fmt::format("'{}' is no name for a variable", variable.key));
      const std::optional<std::string> value =
          variable.is_null() ? find_variable(variable.key, variable.place) : variable.text();
      if (value) own[variable.key] = *value;
    }
    return own;
  }

  Variables environment_in(const Tree& keys) {
    Variables own = variables_in(keys["environment"]);
    Variables variables;
    std::set<std::filesystem::path> paths;  // a repeated file keeps its first position
    for (const Tree& file : keys["env_file"].children()) {
      file.require_keys("path required format");
      const std::filesystem::path path = file["path"].text();
      if (!paths.insert(path).second) continue;
      std::error_code ignored;
      const bool is_absent = !exists(path, ignored);
      if (is_absent && !file["required"].boolean(true)) continue;
      if (is_absent && reading_.secrets.has_stored()) {
        reading_.secrets.add_stored(variables);
        reading_.lacks_env_file = true;
        continue;
      }
      const std::string text = read_text_file(path, file.place, reading_.budget);
      const bool is_tracked = reading_.private_values.is_public_file(path);
      if (is_tracked) reading_.written = hash_bytes(text, reading_.written);
      read_env_file({.text = text,
                     .name = shown_path(path),
                     .is_raw = file["format"].text() == "raw",
                     .is_tracked = is_tracked},
                    {&files_.variables, &own}, variables, reading_);
    }
    for (const Tree& variable : keys["environment"].entries()) variables.erase(variable.key);
    for (auto& [name, value] : variables) value = reading_.use(name, value);
    variables.merge(own);
    return variables;
  }

  std::optional<std::string> find_variable(const std::string& name, const Place& place) {
    const std::string* const value = VariableScope{&files_.variables}.find(name);
    if (value == nullptr) return std::nullopt;
    reading_.budget.spend_bytes(value->size(), place);
    return reading_.use(name, *value);
  }

  void read_dependencies(Service& service) const {
    const Tree all = dependencies_in(service.keys);
    for (const Tree& one : all.entries()) {
      one.require_keys("condition required restart");
      const Tree& condition = one["condition"];
      if (is_active(one.key)) {
        service.depends_on.push_back({one.key,
                                      condition.is_null() ? "service_started" : condition.text(),
                                      one.place, one["required"].boolean(true)});
      } else if (one["required"].boolean(true)) {
        one.place.refuse(
            fmt::format("depends_on: '{}' is no service of an active profile", one.key));
      }
    }
  }

  void read_names(Service& service) const {
    for (const char* const key : {"container_name", "hostname"}) {
      if (!service.keys[key].is_null()) service.aliases.push_back(service.keys[key].text());
    }
    for (const Tree& network : service.keys["networks"].entries()) {
      if (network.key != "default") declaration("networks", network.key, network.place);
      service.networks.push_back(network.key);
      for (const std::string& alias : network["aliases"].texts()) service.aliases.push_back(alias);
    }
    if (service.networks.empty() && service.keys["network_mode"].text().empty())
      service.networks.emplace_back("default");
    std::ranges::sort(service.networks);
    for (const Tree& other : files_.tree["services"].entries()) {
      if (!is_active(other.key)) continue;
      for (const Tree& link : other["links"].children()) {
        if (link.text().starts_with(service.name + ":"))
          service.aliases.push_back(link.text().substr(service.name.size() + 1));
      }
    }
  }

  const Tree& declaration(const std::string& kind, const std::string& name,
                          const Place& place) const {
    const Tree* const found = files_.tree[kind].find(name);
    if (found == nullptr)
      place.refuse(fmt::format("'{}' is not declared in the top-level `{}`", name, kind));
    return *found;
  }

  Mount volume_in(const Tree& volume) const {
    volume.require_keys("type source target read_only consistency bind volume tmpfs image");
    Mount mount{.key = "volumes",
                .type = volume["type"].text(),
                .source = volume["source"].text(),
                .target = volume.key,
                .content = "",
                .is_read_only = volume["read_only"].boolean(false),
                .place = volume.place,
                .options = volume[volume["type"].text()]};
    if (mount.type == "volume" && !mount.source.empty())
      declaration("volumes", mount.source, volume.place);
    return mount;
  }

  Mount file_in(const Tree& file, const std::string& key) {
    file.require_keys("source target uid gid mode");
    const Tree& declared = declaration(key, file["source"].text(), file.place);
    Mount mount{.key = key,
                .type = declared["file"].is_null() ? "text" : "bind",
                .source = declared["file"].text(),
                .target = file.key,
                .content = declared["content"].text(),
                .is_read_only = true,
                .place = file.place,
                .options = file};
    reading_.budget.spend_bytes(mount.content.size(), file.place);
    if (const Tree& name = declared["environment"]; !name.is_null()) {
      if (key == "secrets") reading_.secrets.note_declaration(name.text());
      const std::optional<std::string> value = find_variable(name.text(), name.place);
      if (!value) name.refuse(fmt::format("the variable {} is not set", name.text()));
      mount.content = *value;
    } else if (declared["file"].is_null() && declared["content"].is_null()) {
      mount.type = "external";
    }
    return mount;
  }

  const MergedFiles& files_;
  Reading& reading_;
  std::set<std::string> active_;
};

// Empty if the service has no Dockerfile on this machine.
std::string dockerfile_text_of(const Service& service) {
  std::error_code ignored;
  if (!service.build_context.starts_with('/') || !is_regular_file(dockerfile_of(service), ignored))
    return "";
  Budget budget;
  return read_text_file(dockerfile_of(service), service.keys["build"].place, budget);
}

Project read_once(const std::vector<std::filesystem::path>& files, Variables environment,
                  Reading& reading) {
  for (auto& [name, value] : environment)
    value = reading.take(name, value, /*has_private_origin=*/true);
  MergedFiles merged = merge_files(files, environment, reading);
  check_extension_keys(merged.tree);
  ServiceReader reader(merged, reading);
  Project project;
  for (const Tree& service : merged.tree["services"].entries()) {
    if (!reader.is_active(service.key)) continue;
    if (project.services.size() == kMaxServices)
      service.refuse(fmt::format("a project may have at most {} active services", kMaxServices));
    project.services.push_back(reader.read(service));
  }
  if (project.services.empty())
    merged.tree.refuse("there is no service, or none of a profile in COMPOSE_PROFILES");
  project.name = merged.variables["COMPOSE_PROJECT_NAME"];
  project.folder = merged.folder;
  project.keys = std::move(merged.tree);
  project.made_up_secrets = reading.secrets.made_up();
  project.hidden_values = reading.private_values.hidden;
  project.lacks_env_file = reading.lacks_env_file;
  project.written = reading.written;
  for (const Service& service : project.services)
    project.written = hash_bytes(dockerfile_text_of(service), project.written);
  project.warnings = std::move(reading.warnings);
  return project;
}

}  // namespace

std::filesystem::path dockerfile_of(const Service& service) {
  const Tree& name = service.keys["build"]["dockerfile"];
  return std::filesystem::path(service.build_context) /
         (name.is_null() ? "Dockerfile" : name.text());
}

Project read_project(const std::vector<std::filesystem::path>& files,
                     const Variables& environment) {
  Reading reading;
  return read_once(files, environment, reading);
}

Project read_project_for_run(const std::vector<std::filesystem::path>& files,
                             const Variables& environment, const Variables& stored,
                             SecretValues values) {
  Reading first{.secrets = SecretReplacements(stored)};
  Project project = read_once(files, environment, first);
  const Tree& lists = project.keys["x-seedbed"]["secrets"];
  lists.require_keys("keep add public");
  const bool uses_secrets = first.secrets.choose({.kept = lists["keep"].texts(),
                                                  .added = lists["add"].texts(),
                                                  .declared_public = lists["public"].texts(),
                                                  .keeps_all = values == SecretValues::kReal});
  if (!uses_secrets && first.private_values.uses() == 0) return project;
  Reading second{.secrets = first.secrets,
                 .private_values = {lists["public"].texts(), first.secrets.compose_texts()}};
  return read_once(files, environment, second);
}

}  // namespace seedbed::compose_file
