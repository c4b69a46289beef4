#include "sim/explore/reproducer/replay/manifest.h"

#include <fmt/format.h>
#include <google/protobuf/reflection.h>
#include <google/protobuf/text_format.h>

#include <filesystem>
#include <fstream>
#include <map>

#include "sim/core/hash.h"
#include "sim/core/strings.h"
#include "sim/explore/reproducer/replay/variables.h"
#include "sim/os/process/host/host_view.h"
#include "sim/os/process/host/project.h"
#include "sim/os/process/test_template.h"
#include "sim/os/process/variables.h"
#include "sim/os/secrets/secret_rules.h"
#include "sim/os/secrets/secrets.h"
#include "sim/os/supervisor/run_inputs.h"
#include "sim/os/supervisor/run_state.h"
#include "sim/run/roles/composer_role.h"
#include "sim/run/roles/option_value.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed {
namespace {

using ManifestFiles = google::protobuf::RepeatedPtrField<trace::Manifest::File>;

// Beyond this number, the files of a list are folded into lines for several.
constexpr size_t kMaxManifestLines = 60;

std::string short_digest(uint64_t hash) { return fmt::format("{:012x}", hash >> 16); }

struct FileFacts {
  std::string digest;
  bool is_program = false;
};

FileFacts read_facts(const std::string& path, const std::string& content) {
  std::ifstream file(content, std::ios::binary);
  std::string block(size_t{64} << 10, '\0');
  FileFacts facts;
  uint64_t hash = 0;
  for (bool is_first = true;
       file && (file.read(block.data(), std::ssize(block)).gcount() > 0 || is_first);
       is_first = false) {
    const std::string_view bytes(block.data(), static_cast<size_t>(file.gcount()));
    if (is_first && (is_secret_file(path, bytes) || is_declared_secret_file(path))) return {};
    if (is_first) facts.is_program = bytes.starts_with("\177ELF");
    hash = quick_hash(bytes, hash);
  }
  facts.digest = short_digest(hash);
  return facts;
}

FileFacts facts_of_file(const std::string& path) {
  static std::map<std::string, FileFacts> known;
  const std::string content = host_view().content_of(path);
  struct stat status {};
  if (stat(content.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return {};
  const auto [entry, is_new] =
      known.try_emplace(fmt::format("{} {} {} {}.{}", path, content, status.st_size,
                                    status.st_ctim.tv_sec, status.st_ctim.tv_nsec));
  if (is_new) entry->second = read_facts(path, content);
  return entry->second;
}

// The name under which an installed file is folded, such as "python3.11" or "etc". Empty for a
// file in a folder that may have another name on each machine.
std::string group_of_installed(const std::string& path) {
  if (std::string package = package_of(path); !package.empty()) return package;
  if (lies_in(path, "/etc")) return "etc";
  const std::vector<std::string> names = split_words(path, "/");
  for (size_t i = 0; i + 2 < names.size(); ++i) {
    if (names[i] == "lib" || names[i] == "lib64" || names[i] == "share") return names[i + 1];
  }
  return "";
}

// The digests of files by name, in groups.
using FileGroups = std::map<std::string, std::multimap<std::string, std::string>>;

void add_folded(const FileGroups& groups, ManifestFiles& lines) {
  for (const auto& [group, files] : groups) {
    uint64_t names = 0;
    uint64_t contents = 0;  // sums, because two files may have one name
    for (const auto& [name, digest] : files) {
      names += hash_bytes(name);
      contents += hash_bytes(name + digest);
    }
    trace::Manifest::File& line = *lines.Add();
    line.set_name(group);
    line.set_digest(short_digest(contents));
    line.set_files(static_cast<uint32_t>(files.size()));
    line.set_names(short_digest(names).substr(0, 4));
  }
}

// Those beyond the limit go into `rest`, under the group "others".
void add_single(const std::set<std::pair<std::string, std::string>>& files, ManifestFiles& lines,
                FileGroups& rest) {
  for (const auto& [name, digest] : files) {
    if (static_cast<size_t>(lines.size()) == kMaxManifestLines) {
      rest["others"].emplace(name, digest);
      continue;
    }
    trace::Manifest::File& line = *lines.Add();
    line.set_name(name);
    line.set_digest(digest);
  }
}

const guest::RunInputs& inputs_read_by(const RunResult& run) {
  static const guest::RunInputs kNone;
  return run.programs != nullptr ? run.programs->log.all_inputs() : kNone;
}

void add_files(const Scenario& scenario, const RunResult& run, const std::string& project,
               trace::Manifest& manifest) {
  const HostView& host = host_view();
  const std::string start = host.canonical(scenario.data.directory()).value_or("/");
  std::set<std::pair<std::string, std::string>> own;
  std::set<std::pair<std::string, std::string>> programs;
  FileGroups packages;
  for (const std::string& path : files_of_run(scenario, run)) {
    const FileFacts facts = facts_of_file(path);
    const std::string name = std::filesystem::path(path).filename();
    const bool is_ready = lies_in(path, host.ready_scenarios) && project != host.ready_scenarios;
    const std::string group = is_ready ? kOwnPackage : group_of_installed(path);
    if (lies_in(path, project) && package_of(path).empty() && !is_ready) {
      own.emplace(std::filesystem::path(path).lexically_relative(start), facts.digest);
    } else if (group.empty() || (facts.is_program && package_of(path).empty())) {
      programs.emplace(name, facts.digest);
    } else {
      packages[packages.size() < kMaxManifestLines ? group : "others"].emplace(name, facts.digest);
    }
  }
  FileGroups more_of_project;
  add_single(own, *manifest.mutable_project(), more_of_project);
  add_folded(more_of_project, *manifest.mutable_project());
  add_single(programs, *manifest.mutable_program(), packages);
  add_folded(packages, *manifest.mutable_package());
}

uint64_t hash_of_attributes(const RunResult& run, const std::string& project) {
  uint64_t hash = 0;
  for (const std::string& path : inputs_read_by(run).examined) {
    struct stat status {};
    if (lies_in(path, project) && !host_view().is_packed() && stat(path.c_str(), &status) == 0)
      hash += mix(hash_bytes(path.substr(project.size())), mix(status.st_mode, status.st_mtime));
  }
  return hash;
}

// The files that the words of a command name.
void add_files_of_command(const ChildCommand& command, std::set<std::string>& paths) {
  const std::vector<std::string> words = words_of(command);
  for (const std::string& word : words) {
    const std::string found = &word == words.data() ? find_on_path(word, "", {}) : word;
    // A node has a /proc and a /dev of its own.
    if (!word.starts_with("/proc/") && !word.starts_with("/dev/") && word.size() < PATH_MAX)
      paths.insert(std::filesystem::path(command.directory) / found);
  }
}

// Each command of a test template counts, because the composer draws among them.
void add_commands_of_templates(const run::Scenario& data, std::set<std::string>& paths) try {
  if (data.test_template().empty()) return;
  for (const TestTemplate& one : read_test_templates(test_template_folder(data))) {
    for (const TestCommand& test : one.commands) add_files_of_command(test.command, paths);
  }
} catch (const ConfigError&) {
  // The run has reported that.
}

std::set<std::string> named_files(const run::Scenario& data, const RunResult& run) {
  std::set<std::string> paths;
  add_commands_of_templates(data, paths);
  for (const run::CheckerProgram& checker : data.checker())
    add_files_of_command({checker.command(), checker.directory()}, paths);
  if (is_shared_object({data.command(), data.directory()}))
    add_files_of_command({data.command(), data.directory()}, paths);
  for (const run::Role& role : data.role()) {
    const ProgramCommand command = command_of(data, &role);
    if (is_shared_object({command.line, command.directory}))
      add_files_of_command({command.line, command.directory}, paths);
    for (const run::RoleFile& file : role.file())
      paths.insert(std::filesystem::path(command.directory) / file.template_());
  }
  // Programs may have run without the supervisor.
  for (const NamedCommand& named :
       inputs_read_by(run).files.empty() && inputs_read_by(run).images.empty()
           ? commands_of(data)
           : std::vector<NamedCommand>())
    add_files_of_command({named.command.line, named.command.directory}, paths);
  return paths;
}

}  // namespace

std::string project_of(const Scenario& scenario) {
  const ProgramScope scope(scenario.inputs);
  std::vector<ChildCommand> commands;
  for (const NamedCommand& named : commands_of(scenario.data))
    commands.push_back({named.command.line, named.command.directory});
  return project_of(scenario.data.directory(), commands);
}

std::vector<std::string> supervision_texts(const Scenario& scenario, const char* field) {
  if (option_value(scenario, {"supervision", field}) == 0) return {};
  const google::protobuf::Message& options = *scenario.options;
  const google::protobuf::Message& settings = options.GetReflection()->GetMessage(
      options, options.GetDescriptor()->FindFieldByName("supervision"));
  const auto texts = settings.GetReflection()->GetRepeatedFieldRef<std::string>(
      settings, settings.GetDescriptor()->FindFieldByName(field));
  std::vector<std::string> all;
  all.reserve(texts.size());
  for (int i = 0; i < texts.size(); ++i) all.push_back(texts.Get(i));
  return all;
}

bool has_closed_environment(const Scenario& scenario) {
  return option_value(scenario, {"supervision", "closed_environment"}) != 0;
}

std::set<std::string> files_of_run(const Scenario& scenario, const RunResult& run) {
  const ProgramScope scope(scenario.inputs);
  const HostView& host = host_view();
  std::set<std::string> paths = named_files(scenario.data, run);
  paths.insert(inputs_read_by(run).files.begin(), inputs_read_by(run).files.end());
  std::set<std::string> files;
  for (const std::string& path : paths) {
    std::optional<std::string> file = host.canonical(source_of_module(path));
    if (!file) file = host.canonical(path);
    if (file && S_ISREG(host.mode_of(*file))) files.insert(std::move(*file));
  }
  return files;
}

std::string digest_of_file(const std::string& path) { return facts_of_file(path).digest; }

trace::Manifest manifest_of_run(const Scenario& scenario, const RunResult& run) {
  const ProgramScope scope(scenario.inputs);
  trace::Manifest manifest;
  const std::string project = project_of(scenario);
  add_files(scenario, run, project, manifest);
  for (const auto& [role, digest] : inputs_read_by(run).images) {
    trace::Manifest::File& line = *manifest.add_image();
    line.set_name(role);
    line.set_digest(digest);
  }
  add_variables(scenario, project, manifest);
  if (!has_closed_environment(scenario)) {
    manifest.set_folder(short_digest(hash_bytes(project)).substr(0, 4));
    if (const uint64_t hash = hash_of_attributes(run, project))
      manifest.set_attributes(short_digest(hash).substr(0, 4));
  }
  const guest::MachineFacts machine = guest::facts_of_machine();
  manifest.set_processor(machine.processor);
  manifest.set_kernel(machine.kernel);
  manifest.set_hides_rdrand(machine.hides_rdrand);
  manifest.set_fixes_addresses(machine.fixes_addresses);
  return manifest;
}

std::string to_text(const trace::Manifest& manifest) {
  google::protobuf::TextFormat::Printer printer;
  std::string spread;
  (void)printer.PrintToString(manifest, &spread);
  std::string text = "manifest {\n";
  for (const std::string& line : split_terminated(spread, '\n')) {
    const bool is_inner = line.starts_with("  ") || line == "}";
    if (is_inner) text.pop_back();
    text += (line.starts_with("  ") ? line.substr(1) : is_inner ? " }" : "  " + line) + '\n';
  }
  return text + "}\n";
}

}  // namespace seedbed
