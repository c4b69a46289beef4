#include "sim/programs/compose/project_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/core/hash.h"
#include "sim/core/strings.h"
#include "sim/os/secrets/secrets.h"
#include "sim/programs/compose/env_file.h"
#include "sim/programs/compose/long_syntax.h"
#include "sim/programs/compose/merge.h"
#include "sim/programs/compose/text_file.h"
#include "sim/programs/compose/yaml_reader.h"

namespace seedbed::compose_file {
namespace {

namespace fs = std::filesystem;
using Paths = std::vector<fs::path>;

constexpr int kMaxChain = 16;  // of `include`, and of `extends`

bool is_present(const fs::path& path) {
  std::error_code ignored;
  return fs::is_regular_file(path, ignored);
}

// The order of a mapping's keys does not count.
uint64_t digest_of_tree(const Tree& tree) {
  uint64_t digest = hash_bytes(tree.key + ":" + (tree.is_scalar() ? masked(tree.text()) : ""));
  for (const Tree& child : tree.children())
    digest = tree.is_list() ? mix(digest, digest_of_tree(child)) : digest + digest_of_tree(child);
  return mix(digest, hash_bytes(tree.key));
}

// `outer`, and the variables of `files` that it lacks. Without files, those of `folder`/.env.
Variables with_env_files(const Variables& outer, Paths files, const fs::path& folder,
                         const Place& place, Reading& reading) {
  if (files.empty() && is_present(folder / ".env")) files.push_back(folder / ".env");
  Variables variables;
  for (const fs::path& file : files) {
    const std::string text = read_text_file(file, place, reading.budget);
    read_env_file({.text = text,
                   .name = shown_path(file),
                   .is_tracked = reading.private_values.is_public_file(file)},
                  {&outer}, variables, reading);
  }
  for (const auto& [name, value] : outer) {
    reading.budget.spend_bytes(name.size() + value.size(), place);
    variables[name] = value;
  }
  return variables;
}

// What Docker keeps of `text` as the name of a project.
std::string project_name(const std::string& text) {
  std::string name;
  for (const char c : ascii_lower(text)) {
    const bool is_separator = (c == '-' || c == '_') && !name.empty();
    if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || is_separator) name += c;
  }
  return name;
}

// The paths of COMPOSE_FILE count from `start`.
Paths with_companions(const fs::path& file, VariableScope variables, const fs::path& start) {
  const std::string* const list = variables.find("COMPOSE_FILE");
  const std::string* const own = variables.find("COMPOSE_PATH_SEPARATOR");
  const char separator = own == nullptr || own->empty() ? ':' : own->front();
  Paths listed;
  for (const std::string& name : split(list == nullptr ? "" : *list, separator))
    listed.push_back((start / name).lexically_normal());
  if (std::ranges::count(listed, file) > 0) return listed;
  if (file.stem() != "compose" && file.stem() != "docker-compose") return {file};
  for (const char* const name : {"compose.override.yml", "compose.override.yaml",
                                 "docker-compose.override.yml", "docker-compose.override.yaml"}) {
    if (is_present(file.parent_path() / name)) return {file, file.parent_path() / name};
  }
  return {file};
}

// Reads the files that share a folder and variables: a project, or one that it includes.
class ProjectReader {
 public:
  ProjectReader(const fs::path& folder, Variables& variables, Reading& reading)
      : variables_(variables), reading_(reading), base_{.folder = folder} {
    if (const auto home = variables.find("HOME"); home != variables.end())
      base_.home = home->second;
  }

  Tree read(const Paths& files, const Place& named_at, int depth) {
    std::vector<std::pair<fs::path, Tree>> documents;  // with their folders
    std::string name = base_.folder.filename().string();
    for (const fs::path& file : files) {
      for (Tree& document : read_documents(file, named_at)) {
        if (!document["name"].text().empty())
          name =
              interpolate(document["name"].text(), document["name"].place, {&variables_}, reading_);
        documents.emplace_back(file.parent_path(), std::move(document));
      }
    }
    variables_.try_emplace("COMPOSE_PROJECT_NAME", project_name(name));
    Tree merged(Tree::Kind::kMapping, named_at);
    for (auto& [folder, document] : documents) {
      resolve(document, base_);
      for (const Tree& include : document["include"].as_list())
        add_included(include, document, depth);
      Tree services(Tree::Kind::kMapping, document["services"].place);
      for (const Tree& service : document["services"].entries())
        services.set(service.key, extended(service, document, folder, 0));
      services.tag = document["services"].tag;
      if (!services.children().empty()) document.set("services", std::move(services));
      merge(merged, std::move(document));
    }
    remove_reset_values(merged);
    return merged;
  }

 private:
  std::vector<Tree> read_documents(const fs::path& file, const Place& named_at) {
    const std::string text = read_text_file(file, named_at, reading_.budget);
    reading_.secrets.note_compose_text(text);
    add_public_text(text);
    return read_yaml(text, shown_path(file), reading_.budget);
  }

  void resolve(Tree& document, const PathBase& base) {
    document.require_keys("version name include services networks volumes secrets configs models");
    interpolate(document, {&variables_}, reading_);
    reading_.written = mix(reading_.written, digest_of_tree(document));
    expand_short_syntax(document, base);
  }

  // `service` of `document`, merged into the one that it extends. `folder` is the document's.
  Tree extended(const Tree& service, const Tree& document, const fs::path& folder, int depth) {
    const Tree& extends = service["extends"];
    if (extends.is_null()) return service;
    if (depth == kMaxChain)
      extends.refuse(fmt::format("a cycle, or a chain of more than {} services", kMaxChain));
    const std::string& name = (extends.is_mapping() ? extends["service"] : extends).text();
    const Tree* source = &document;
    PathBase base{.folder = folder, .home = base_.home};
    Tree other;
    if (extends.is_mapping() && !extends["file"].is_null()) {
      const fs::path file = base.resolve(extends["file"].text());
      base.folder = file.parent_path();
      for (Tree& part : read_documents(file, extends.place)) {
        resolve(part, base);
        merge(other, std::move(part));
      }
      source = &other;
    }
    const Tree* const parent = (*source)["services"].find(name);
    if (parent == nullptr) extends.refuse(fmt::format("there is no service '{}'", name));
    reading_.budget.spend(*parent, extends.place);
    Tree result = extended(*parent, *source, base.folder, depth + 1);
    merge(result, service);
    result.place = service.place;
    result.erase_if([](const Tree& entry) { return entry.key == "extends"; });
    return result;
  }

  Paths paths_in(const Tree& list) const {
    Paths paths;
    for (const std::string& path : list.texts()) paths.push_back(base_.resolve(path));
    return paths;
  }

  // A variable without a value gets that of the included project, and not of the outer one.
  void fill_in_variables(Tree& service, const Variables& variables) {
    Tree* const build = service.find("build");
    for (Tree* const list :
         {service.find("environment"), build == nullptr ? nullptr : build->find("args")}) {
      if (list == nullptr || !list->is_mapping()) continue;
      for (Tree& variable : list->children()) {
        const auto value = variables.find(variable.key);
        if (!variable.is_null() || value == variables.end()) continue;
        reading_.budget.spend_bytes(value->second.size(), variable.place);
        list->set(value->first, Tree(reading_.use(value->first, value->second), variable.place));
      }
    }
  }

  void add_included(const Tree& item, Tree& document, int depth) {
    if (depth == kMaxChain)
      item.refuse(fmt::format("include: a cycle, or a chain of more than {} files", kMaxChain));
    Tree include = item.is_mapping() ? item : Tree(Tree::Kind::kMapping, item.place);
    if (!item.is_mapping()) include.set("path", item);
    include.require_keys("path project_directory env_file");
    const Paths files = paths_in(include["path"]);
    if (files.empty()) item.refuse("include: name a path");
    const fs::path folder = include["project_directory"].is_null()
                                ? files.front().parent_path()
                                : base_.resolve(include["project_directory"].text());
    Variables variables =
        with_env_files(variables_, paths_in(include["env_file"]), folder, item.place, reading_);
    const Tree included =
        ProjectReader(folder, variables, reading_).read(files, item.place, depth + 1);
    for (const char* const kind : {"services", "networks", "volumes", "secrets", "configs"}) {
      for (Tree entry : included[kind].entries()) {
        if (entry.find("build") != nullptr && entry["build"]["context"].is_null())
          entry.entry("build").set("context", folder.string());
        if (std::string_view(kind) == "services") fill_in_variables(entry, variables);
        Tree& own = document.entry(kind).entry(entry.key);
        merge(entry, std::move(own));
        own = std::move(entry);
      }
    }
  }

  Variables& variables_;
  Reading& reading_;
  PathBase base_;
};

}  // namespace

MergedFiles merge_files(const Paths& files, const Variables& environment, Reading& reading) {
  Paths all;
  for (const fs::path& file : files) all.push_back(fs::absolute(file).lexically_normal());
  const Place start{std::make_shared<const std::string>(shown_path(all.front()))};
  const fs::path beside = all.front().parent_path();
  MergedFiles merged;
  merged.variables = with_env_files(environment, {}, beside, start, reading);
  reading.secrets.add_stored(merged.variables);
  if (all.size() == 1) {
    all = with_companions(all.front(), {&merged.variables},
                          environment.contains("COMPOSE_FILE") ? fs::current_path() : beside);
  }
  merged.folder = all.front().parent_path();
  merged.tree = ProjectReader(merged.folder, merged.variables, reading).read(all, start, 0);
  return merged;
}

}  // namespace seedbed::compose_file
