#include "sim/driver/bundle/screening.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "sim/child/host/project.h"
#include "sim/child/secrets/gate.h"
#include "sim/child/secrets/secret_rules.h"
#include "sim/child/secrets/secrets.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/driver/files/shell_words.h"
#include "sim/explore/reproducer/replay/manifest.h"
#include "sim/explore/reproducer/replay/variables.h"
#include "sim/image/bundle.h"

namespace seedbed {
namespace {

constexpr size_t kScreenedBlockBytes = size_t{1} << 20;

// The entry of a home folder that begins with a dot and holds `path`; empty if there is none.
std::string dot_entry_around(const std::string& path) {
  const std::vector<std::string> names = split_words(path, "/");
  const Variables variables = variables_of_process();
  const std::string own_home =
      variables.contains("HOME") ? HostView().canonical(variables.at("HOME")).value_or("") : "";
  std::string folder;
  for (size_t i = 0; i < names.size(); ++i) {
    const bool is_home = (!folder.empty() && folder == own_home) || folder == "/root" ||
                         (i == 2 && names[0] == "home");
    folder += "/" + names[i];
    if (is_home && names[i].starts_with('.')) return folder;
  }
  return "";
}

// Version managers keep their runtimes in dot folders.
bool is_installed_code(const std::string& path, std::string_view head) {
  return head.starts_with("\177ELF") || path.ends_with(".jar") || !package_of(path).empty() ||
         path.find("/lib/") != std::string::npos;
}

bool is_of_system(const std::string& path) {
  return std::ranges::any_of(std::array{"/usr", "/lib", "/lib64", "/bin", "/sbin", "/opt"},
                             [&](const char* folder) { return lies_in(path, folder); });
}

// In source code, a name such as `token` is mostly assigned an expression.
bool holds_settings(const std::string& path) {
  constexpr std::array kEndings{".cfg",        ".cnf",  ".conf", ".ini", ".json",
                                ".properties", ".toml", ".yaml", ".yml"};
  const std::string name = path.substr(path.rfind('/') + 1);
  return !is_of_system(path) && !lies_in(path, "/etc") && package_of(path).empty() &&
         (name.starts_with('.') ||
          std::ranges::any_of(kEndings, [&](const char* one) { return name.ends_with(one); }));
}

bool is_named_by_user(const std::string& path, const PackChoices& choices) {
  const auto real = [](const std::string& named) {
    return HostView().canonical(named).value_or("");
  };
  // Including a folder is no consent to each key below it.
  return std::ranges::any_of(choices.allowed,
                             [&](const auto& one) { return lies_in(path, real(one)); }) ||
         std::ranges::any_of(choices.included, [&](const auto& one) { return path == real(one); });
}

std::string next_block(std::ifstream& file) {
  std::string block(kScreenedBlockBytes, '\0');
  block.resize(static_cast<size_t>(file.read(block.data(), std::ssize(block)).gcount()));
  return block;
}

// `block` is the beginning of `file`.
std::set<std::string> secrets_in_file(std::string block, std::ifstream& file) {
  constexpr size_t kOverlap = 64;
  std::set<std::string> names;
  while (knows_secrets()) {
    names.merge(secrets_in(block));
    const std::string next = next_block(file);
    if (next.empty()) break;
    block = block.substr(block.size() - kOverlap) + next;
  }
  return names;
}

}  // namespace

PackedVariables variables_to_pack(const Scenario& scenario, const PackChoices& choices) {
  const ProgramScope scope(scenario.inputs);
  PackedVariables packed{.values = host_view().variables()};
  const std::vector<std::string> passed = supervision_texts(scenario, "pass_env");
  std::erase_if(packed.values, [&](const auto& variable) {
    const std::string& name = variable.first;
    if (!has_closed_environment(scenario)) return describes_session(name) || name == "PWD";
    return name != "PATH" && !is_harmless_variable(name) && std::ranges::count(passed, name) == 0;
  });
  const std::set<std::string> referenced = referenced_secrets(concealed_fields(to_text(scenario)));
  std::map<std::string, std::string, std::greater<>> substitutes;  // a secret before its prefix
  for (const auto& [name, value] : packed.values) {
    const bool is_allowed = std::ranges::count(choices.allowed, name) > 0;
    const bool is_private = referenced.contains(name) && !value.empty();
    for (const std::string& secret : is_private ? std::vector{value} : secret_parts(name, value)) {
      (is_allowed ? packed.real_secrets : packed.made_up).insert(name);
      if (!is_allowed) substitutes.try_emplace(secret, made_up_like(secret, name));
    }
  }
  for (auto& [name, value] : packed.values) {
    for (const auto& [secret, substitute] : substitutes) {
      if (packed.real_secrets.contains(name) ||
          (!packed.made_up.contains(name) && !is_distinctive(secret)))
        continue;
      for (size_t at = 0; (at = value.find(secret, at)) != std::string::npos; at += secret.size())
        value.replace(at, secret.size(), substitute);
    }
  }
  return packed;
}

void leave_out_password_hashes(container::Census& census, const PackChoices& choices) {
  for (const char* const path : {"/etc/shadow", "/etc/gshadow"}) {
    const auto file = census.files.find(path);
    if (file != census.files.end() && !is_named_by_user(path, choices)) file->second = {};
  }
}

std::vector<std::string> screen_files(const container::Census& census, const std::string& project,
                                      const PackChoices& choices) {
  std::vector<std::string> outside;
  std::vector<std::string> refused;
  std::set<std::string> to_allow;
  for (const auto& [path, entry] : census.files) {
    if (!entry.is_read) continue;
    std::ifstream file(path, std::ios::binary);
    const std::string head = next_block(file);
    const bool is_key = is_secret_file(path, head) && package_of(path).empty();
    const std::string dot_entry = dot_entry_around(path);
    const bool is_own = lies_in(path, project) || lies_in(path, census.ready_scenarios);
    const bool is_personal = !dot_entry.empty() && !is_installed_code(path, head) &&
                             !lies_in(path, census.ready_scenarios) &&
                             !(is_own && lies_in(project, dot_entry));
    if ((is_key || is_personal) && !is_named_by_user(path, choices)) {
      refused.push_back(path);
      to_allow.insert("--allow " + shell_word(is_key ? path : dot_entry));
    }
    if (!is_own && !is_of_system(path) && !is_installed_code(path, head)) outside.push_back(path);
  }
  if (refused.empty()) return outside;
  throw ConfigError(
      fmt::format("the bundle would hold keys, env files or dot files of a home folder: {}. If its "
                  "recipients may read them, add {}",
                  join_first(refused, 5), join_with(to_allow, " ")));
}

std::vector<std::string> secrets_in_bundle(const std::string& path,
                                           const PackedVariables& variables) {
  constexpr std::string_view kHost = "host/";
  std::vector<std::string> held;
  for (const container::LayerEntry& member : container::members_of_bundle(path)) {
    if (!S_ISREG(member.file.mode)) continue;
    std::ifstream file(member.file.content, std::ios::binary);
    const std::string head = next_block(file);
    std::set<std::string> names = secrets_in_file(head, file);
    std::string place = member.path;
    bool is_secret = false;
    if (place.starts_with(kHost)) {
      place.erase(0, kHost.size() - 1);
      is_secret = (is_secret_file(place, head) && package_of(place).empty()) ||
                  is_declared_secret_file(place);
      if (holds_settings(place)) {
        for (const auto& [name, secret] : secrets_in_settings(head)) names.insert(name);
      }
    } else if (place == "index") {
      place = "its reproducer, variables or names of files";
      for (const std::string& allowed : variables.real_secrets) names.erase(allowed);
    }
    if (is_secret || !names.empty())
      held.push_back(names.empty() ? place : fmt::format("{} ({})", place, join_with(names, ", ")));
  }
  for (const std::string& name : variables.real_secrets) held.push_back("the variable " + name);
  return held;
}

}  // namespace seedbed
