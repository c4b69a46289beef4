#include "tools/cli/init/init.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/report/text.h"
#include "sim/run/suggest.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/common/verb.h"
#include "tools/cli/init/project_files.h"
#include "tools/cli/init/ready_servers.h"
#include "tools/cli/learn/course.h"

namespace seedbed::init {
namespace {

namespace fs = std::filesystem;

using Projects = std::map<std::string, Project>;  // by language

struct InitArguments {
  std::optional<std::string> language;
  std::optional<std::string> template_name;
  std::string folder = ".";
};

// A clone, or share/seedbed of an installation.
fs::path data_root(const Context& context) { return learn::Course(context).root(); }

Projects projects_below(const fs::path& root) {
  Projects projects;
  for (const fs::directory_entry& entry : fs::directory_iterator(root / "nodes")) {
    const fs::path description = entry.path() / "project.textproto";
    if (fs::exists(description) && fs::is_directory(entry.path() / "project"))
      learn::read_message(description, &projects[entry.path().filename()]);
  }
  return projects;
}

std::vector<std::string> languages_of(const Projects& projects) {
  std::vector<std::string> languages;
  for (const auto& [language, project] : projects) languages.push_back(language);
  return languages;
}

std::string chosen_language(const Projects& projects, const std::optional<std::string>& typed) {
  const std::string known = join_with(languages_of(projects), ", ");
  if (!typed) throw ConfigError("--lang is required: choose one of " + known);
  const std::string name = ascii_lower(*typed);
  for (const auto& [language, project] : projects) {
    if (name == language || std::count(project.alias().begin(), project.alias().end(), name) > 0)
      return language;
  }
  throw ConfigError(
      fmt::format("there is no project in the language '{}': choose one of {}", *typed, known));
}

bool is_seedbed_on_path() {
  const char* path = std::getenv("PATH");
  for (const std::string& folder : split(path == nullptr ? "" : path, ':')) {
    const fs::path file = fs::path(folder) / "seedbed";
    if (file.is_absolute() && access(file.c_str(), X_OK) == 0 && !fs::is_directory(file))
      return true;
  }
  return false;
}

// tools/dev/wheel_hook.py writes this file.
bool is_in_python_package(const fs::path& root) { return fs::exists(root / "installed_by_pip"); }

std::vector<std::string> next_commands(const Project& project, const std::string& folder,
                                       const fs::path& root, const Context& context) {
  std::vector<std::string> commands;
  if (folder != ".")
    commands.push_back("cd " + shell_word(folder.starts_with('-') ? "./" + folder : folder));
  if (!is_seedbed_on_path()) {
    const fs::path script = root / "tools/seedbed";
    const fs::path command = fs::exists(script) ? script : fs::path(context.executable);
    commands.push_back("export PATH=\"$PATH\":" + shell_word(command.parent_path().string()));
  }
  if (!is_in_python_package(root)) {
    constexpr std::string_view kRoot = "<root>";
    for (std::string command : project.prepare()) {
      if (const size_t at = command.find(kRoot); at != std::string::npos)
        command.replace(at, kRoot.size(), shell_word(root.string()));
      commands.push_back(command);
    }
  }
  commands.push_back(project.test());
  return commands;
}

// A protocol links Seedbed's libraries. An installation has them, and a clone can build them.
std::string configure_command(const fs::path& root) {
  const std::string command = "cmake -S . -B build ";
  if (fs::exists(root / "CMakePresets.json"))
    return command + "-DSEEDBED_SOURCE=" + shell_word(root.string());
  const fs::path prefix = root.parent_path().parent_path();
  if (fs::exists(prefix / "include/seedbed"))
    return command + "-DCMAKE_PREFIX_PATH=" + shell_word(prefix.string());
  return command + "-DSEEDBED_SOURCE=/path/to/a/clone/of/seedbed";
}

// Copies the instructions for coding agents to where such agents look for skills.
int copy_skill(const fs::path& root, const fs::path& project) {
  const fs::path skills = project / ".agents/skills";
  const fs::path file = (skills / "seedbed/SKILL.md").lexically_normal();
  if (std::error_code ignored; fs::exists(file, ignored)) {
    throw ConfigError(fmt::format(
        "'{}' exists, so nothing was written: remove it to get a new copy", file.string()));
  }
  write_project(read_project(root / "integrations/skills", {}), skills);
  Page page;
  page.paragraph(0,
                 "The file tells a coding agent how to test this project with Seedbed. If your "
                 "agent reads skills from another folder, such as .claude/skills, move the folder "
                 "`seedbed` there.");
  page.blank();
  page.verbatim("written", file.string());
  fmt::print("{}", page.take());
  return kExitExpected;
}

void print_next_steps(std::string_view summary, const ProjectFiles& files,
                      const std::string& folder, const std::vector<std::string>& commands) {
  std::set<std::string> names;
  for (const auto& [path, file] : files)
    names.insert(path.begin()->string() + (path.has_parent_path() ? "/" : ""));
  Page page;
  page.paragraph(0, summary);
  page.blank();
  page.item("written", fmt::format("in {}: {}", folder == "." ? "this folder" : folder,
                                   join_with(names, ", ")));
  page.blank();
  for (size_t i = 0; i < commands.size(); ++i) page.verbatim(i == 0 ? "next:" : "", commands[i]);
  fmt::print("{}", page.take());
}

int copy_ready_system(const InitArguments& arguments, std::string_view name,
                      const Context& context) {
  const fs::path root = data_root(context);
  const fs::path ready = root / "scenarios/servers";
  const std::string system(name.substr(0, name.find('_')));
  const std::vector<std::string> known = ready_systems(ready);
  if (std::ranges::count(known, system) == 0)
    throw ConfigError(unknown_name("ready system", system, known, join_with(known, ", ")));
  const ProjectFiles files = read_ready_system(ready, system);
  fs::path scenario = fmt::format("{}.textproto", name);
  if (!files.contains(scenario))
    scenario = std::ranges::find_if(files, [](const auto& file) {
                 return !file.first.has_parent_path();
               })->first;
  write_project(files, arguments.folder);
  Project project;
  project.set_test(fmt::format("seedbed hunt {} --seeds 10", scenario.string()));
  print_next_steps(
      "The scenarios run the programs on your PATH, so put the version that you use in production "
      "there. Then copy its settings into these files.",
      files, arguments.folder, next_commands(project, arguments.folder, root, context));
  return kExitExpected;
}

int create_project(const InitArguments& arguments, const Context& context) {
  if (arguments.folder.empty()) throw ConfigError("the name of the folder is empty");
  const fs::path root = data_root(context);
  if (arguments.template_name == "skill") return copy_skill(root, arguments.folder);
  constexpr std::string_view kReady = "servers/";
  if (const std::string name = arguments.template_name.value_or(""); name.starts_with(kReady))
    return copy_ready_system(arguments, std::string_view(name).substr(kReady.size()), context);
  const Projects projects = projects_below(root);
  const bool is_protocol = arguments.template_name == "protocol";
  const std::string language =
      chosen_language(projects, arguments.template_name
                                    ? arguments.language.value_or(is_protocol ? "cpp" : "python")
                                    : arguments.language);
  const fs::path folder = root / "nodes" / language;
  const std::string name = arguments.template_name.value_or("project");
  if (arguments.template_name && ((name != "application" && name != "outbox" && name != "server" &&
                                   name != "store" && !is_protocol) ||
                                  !fs::is_directory(folder / name))) {
    throw ConfigError(
        "the templates are 'application' and 'outbox' in Python, 'server' in Python, Go and Java, "
        "'store' "
        "in Python, Go and Rust, 'protocol' in C++, and 'skill'; or a ready scenario, such as "
        "'servers/mongodb'");
  }
  Project project;
  learn::read_message(folder / (name + ".textproto"), &project);
  if (is_protocol) project.set_test(configure_command(root) + " && " + project.test());
  const ProjectFiles files = read_project(folder / name, project);
  write_project(files, arguments.folder);
  print_next_steps(
      "The project has a service with a bug, and a test that finds it. README.md explains the bug "
      "and its fix.",
      files, arguments.folder, next_commands(project, arguments.folder, root, context));
  return kExitExpected;
}

}  // namespace
}  // namespace seedbed::init

namespace seedbed {

std::vector<std::string> project_languages(const Context& context) {
  return init::languages_of(init::projects_below(init::data_root(context)));
}

void add_init(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<init::InitArguments>();
  CLI::App& verb =
      add_verb(app, "init", "Write an example project with a bug, and a test that finds it",
               "  seedbed init --lang python\n"
               "  seedbed init --lang go bank\n"
               "  seedbed init --template application wallet\n"
               "  seedbed init --template protocol mine\n"
               "  seedbed init --template servers/patroni production\n"
               "  seedbed init --template skill");
  verb.add_option("FOLDER", arguments->folder,
                  "Where the project goes; no file there is replaced [the current folder]");
  verb.add_option("--lang", arguments->language, "cpp, go, java, javascript, python or rust")
      ->type_name("LANGUAGE");
  verb.add_option("--template", arguments->template_name,
                  "application: a service with a database and a Compose file; outbox: one with a "
                  "relay and a worker; server: a server "
                  "with its adapter; store: an embedded store with its adapter; protocol: a "
                  "protocol in C++ that runs inside the simulator; servers/NAME: the ready "
                  "scenarios of a real server; skill: only the "
                  "instructions for coding agents, in .agents/skills")
      ->type_name("NAME");
  verb.callback([=, &context] {
    *chosen = [=, &context] { return init::create_project(*arguments, context); };
  });
}

}  // namespace seedbed
