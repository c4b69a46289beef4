#include "sim/driver/bundle/screening.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/driver/files/shell_words.h"
#include "sim/explore/reproducer/replay/manifest.h"
#include "sim/explore/reproducer/replay/variables.h"
#include "sim/os/process/host/project.h"
#include "sim/os/process/variables.h"
#include "sim/os/secrets/gate.h"
#include "sim/os/secrets/secret_rules.h"
#include "sim/os/secrets/secrets.h"
#include "sim/programs/compose/secrets/private_values.h"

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
std::set<std::string> secrets_in_file(std::string block, std::ifstream& file,
                                      std::set<std::string>* short_secrets = nullptr) {
  constexpr size_t kOverlap = 64;
  std::set<std::string> names;
  while (knows_secrets()) {
    names.merge(secrets_in(block));
    if (short_secrets != nullptr) short_secrets->merge(short_secrets_in(block));
    const std::string next = next_block(file);
    if (next.empty()) break;
    block = block.substr(block.size() - kOverlap) + next;
  }
  return names;
}

// A program finds its interpreter and its packages through these.
bool is_place_of_tools(const std::string& name) {
  constexpr std::string_view kNames =
      " PATH HOME TMPDIR JAVA_HOME GOROOT VIRTUAL_ENV CONDA_PREFIX PYTHONHOME PYTHONPYCACHEPREFIX"
      " PYENV_ROOT PYENV_VERSION ";
  return kNames.find(" " + name + " ") != std::string::npos;
}

// The secrets of a bundle, sorted into those that the user has allowed and the others.
class SecretSearch {
 public:
  explicit SecretSearch(const PackChoices& choices) : choices_(choices) {}

  void add_file_of_host(const std::string& path) {
    std::ifstream file(path, std::ios::binary);
    const std::string head = next_block(file);
    // Any short word occurs in the text of a system or a package.
    const bool is_users =
        !is_of_system(path) && !lies_in(path, "/etc") && !is_installed_code(path, head);
    std::set<std::string> short_secrets;
    std::set<std::string> names = secrets_in_file(head, file, is_users ? &short_secrets : nullptr);
    if (!short_secrets.empty() && !compose_file::is_tracked_by_git(path))
      names.merge(short_secrets);
    if (holds_settings(path)) {
      for (const auto& [name, secret] : secrets_in_settings(head)) {
        if (!is_in_public_text(secret)) names.insert(name);
      }
    }
    const bool is_secret =
        (is_secret_file(path, head) && package_of(path).empty()) || is_declared_secret_file(path);
    if (!is_secret && names.empty()) return;
    const bool is_allowed = is_named_by_user(path, choices_) || (!is_secret && allows(names));
    add(path, names, is_allowed ? std::set<std::string>() : std::set{path});
  }

  void add_other(const std::string& place, const std::set<std::string>& names) {
    if (!names.empty()) add(place, names, allows(names) ? std::set<std::string>() : names);
  }

  std::vector<std::string> allowed_places() const {
    if (refused_.empty()) return allowed_;
    throw ConfigError(fmt::format(
        "no bundle was written, because it would hold secrets: {}. If its recipients may read "
        "them, add {}",
        join_first(refused_, 5), join_with(options_, " ")));
  }

 private:
  bool allows(const std::set<std::string>& names) const {
    return std::ranges::all_of(
        names, [&](const auto& name) { return std::ranges::count(choices_.allowed, name) > 0; });
  }

  void add(const std::string& place, const std::set<std::string>& names,
           const std::set<std::string>& to_allow) {
    (to_allow.empty() ? allowed_ : refused_)
        .push_back(names.empty() ? place : fmt::format("{} ({})", place, join_with(names, ", ")));
    for (const std::string& one : to_allow) options_.insert("--allow " + shell_word(one));
  }

  const PackChoices& choices_;
  std::vector<std::string> allowed_;
  std::vector<std::string> refused_;
  std::set<std::string> options_;
};

}  // namespace

PackedVariables variables_to_pack(const Scenario& scenario, const PackChoices& choices) {
  const ProgramScope scope(scenario.inputs);
  PackedVariables packed{.values = host_view().variables()};
  const std::vector<std::string> passed = supervision_texts(scenario, "pass_env");
  const std::set<std::string> referenced = referenced_secrets(concealed_fields(to_text(scenario)));
  std::erase_if(packed.values, [&](const auto& variable) {
    const auto& [name, value] = variable;
    if (name == "PATH" || is_harmless_variable(name) || std::ranges::count(passed, name) > 0)
      return false;
    if (has_closed_environment(scenario) || describes_session(name) || name == "PWD") return true;
    // Nothing of a value is left if all of it is made up.
    if (is_place_of_tools(name) || referenced.contains(name) ||
        std::ranges::count(choices.allowed, name) > 0 ||
        secret_parts(name, value) == std::vector{value})
      return false;
    packed.left_out.insert(name);
    return true;
  });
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

ScreenedFiles screen_files(container::Census& census, const std::vector<std::string>& own_folders,
                           const PackChoices& choices) {
  ScreenedFiles screened;
  std::vector<std::string> refused;
  std::set<std::string> to_allow;
  for (auto& file_of_host : census.files) {
    const std::string& path = file_of_host.first;
    container::Census::Entry& entry = file_of_host.second;
    if (!entry.is_read) continue;
    std::ifstream file(path, std::ios::binary);
    const std::string head = next_block(file);
    const bool is_key = is_secret_file(path, head) && package_of(path).empty();
    const std::string dot_entry = dot_entry_around(path);
    const auto own =
        std::ranges::find_if(own_folders, [&](const auto& one) { return lies_in(path, one); });
    const bool is_ready = lies_in(path, census.ready_scenarios);
    const bool is_own = own != own_folders.end() || is_ready;
    const bool is_personal = !dot_entry.empty() && !is_installed_code(path, head) && !is_ready &&
                             !(is_own && lies_in(*own, dot_entry));
    const bool is_named = is_named_by_user(path, choices);
    if ((is_key || is_personal) && !is_named) {
      refused.push_back(path);
      to_allow.insert("--allow " + shell_word(is_key ? path : dot_entry));
    } else if (!is_own && !is_named && (entry.status.st_mode & S_IROTH) == 0) {
      // A refusal would hinder harmless bundles: Perl reads /etc/shadow to look up a user.
      screened.left_out.push_back(path);
      entry = {};
    } else if (!is_own && !is_of_system(path) && !is_installed_code(path, head)) {
      screened.outside.push_back(path);
    }
  }
  if (refused.empty()) return screened;
  throw ConfigError(
      fmt::format("the bundle would hold keys, env files or dot files of a home folder: {}. If its "
                  "recipients may read them, add {}",
                  join_first(refused, 5), join_with(to_allow, " ")));
}

std::vector<std::string> screen_secrets(const std::string& reproducer,
                                        const container::Census& census,
                                        const PackedVariables& variables,
                                        const PackChoices& choices) {
  SecretSearch search(choices);
  std::string index = reproducer;
  for (const auto& [name, value] : census.variables) index += '\n' + value;
  for (const auto& [path, entry] : census.files) {
    index += fmt::format("\n{}\n{}", path, entry.target);
    if (entry.is_read && S_ISREG(entry.status.st_mode)) search.add_file_of_host(path);
  }
  for (const auto& [key, image] : census.images) {
    for (const auto* words :
         {&image->entry_point, &image->command, &image->environment, &image->health_test})
      index += '\n' + join_with(*words, "\n");
    for (const auto& [path, packed] : *image->files) {
      index += '\n' + path;
      if (!S_ISREG(packed.mode) || !census.read_in_images.contains(packed.content)) continue;
      std::ifstream file(packed.content, std::ios::binary);
      search.add_other("image" + path, secrets_in_file(next_block(file), file));
    }
  }
  std::set<std::string> in_index = secrets_in(index);
  for (const std::string& name : variables.real_secrets) in_index.erase(name);
  search.add_other("its reproducer, variables or names of files", in_index);
  std::vector<std::string> held = search.allowed_places();
  for (const std::string& name : variables.real_secrets) held.push_back("the variable " + name);
  return held;
}

}  // namespace seedbed
