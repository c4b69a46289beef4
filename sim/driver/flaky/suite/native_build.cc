#include "sim/driver/flaky/suite/native_build.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "sim/core/check.h"
#include "sim/core/host/shortage.h"
#include "sim/core/strings.h"
#include "sim/driver/files/output_file.h"
#include "sim/driver/files/shell_words.h"
#include "sim/driver/flaky/suite/tool_variables.h"
#include "sim/driver/load/scenario_files.h"
#include "sim/os/process/host/built_files.h"
#include "sim/os/process/host/project.h"
#include "sim/os/process/host_limits.h"
#include "sim/os/process/native/tool_caches.h"
#include "sim/os/process/temporary_root.h"
#include "sim/os/process/variables.h"
#include "sim/os/secrets/secrets.h"
#include "sim/programs/runners/plugins.h"

namespace seedbed {
namespace {

using runners::CommandWords;
using runners::TestBinary;

[[noreturn]] void refuse_full_temporary_folder() {
  throw HostExhausted(
      fmt::format("the tests could not be listed, because {}", describe_shortage(Shortage::kSpace)),
      Shortage::kSpace);
}

std::filesystem::path root_of_build(const runners::SuiteRequest& request,
                                    const std::filesystem::path& workspace) {
  std::string root = project_of(request.directory, {});
  if (root.empty()) throw ConfigError("--suite: run the command in its project, and not in /");
  // A repository in the home folder itself holds dot files, and is not the project.
  std::error_code ignored;
  if (std::filesystem::equivalent(root, runners::variable_of(request, "HOME"), ignored))
    root = canonical(request.directory);
  return workspace.has_relative_path() && lies_in(root, workspace.native()) ? workspace.string()
                                                                            : root;
}

PrivateProject::Options private_project_for(const runners::SuiteRequest& request,
                                            const NativeBuild::Options& options,
                                            const std::filesystem::path& calls) {
  const runners::BuildOutputs& outputs = options.outputs;
  Variables variables = variables_of_process();
  if (!request.launcher.empty())
    apply_changes({request.launcher.begin() + 1, request.launcher.end()}, variables);
  std::vector<std::filesystem::path> caches = outputs.caches;
  for (const std::string& tool : {std::string("xdg"), outputs.tool}) {
    if (!tool.empty()) std::ranges::move(caches_of_tool(tool, variables), back_inserter(caches));
  }
  const std::filesystem::path folder = options.folder / kFolderOfBuild;
  create_directories(folder);
  return {.root = root_of_build(request, outputs.workspace),
          .build_folders = outputs.folders,
          .caches = std::move(caches),
          .kept = options.shared_paths,
          .own_folders = {options.folder, calls},
          .root_of_copy = canonical(folder) / "root",
          .note = options.note};
}

}  // namespace

class NativeBuild::Recorder final : public runners::CallRecorder {
 public:
  explicit Recorder(const NativeBuild& build) : build_(build) {
    for (const auto& [name, text] : runners::native_plugins()) {
      write_helper_file(build.calls_ / name, text);
      std::filesystem::permissions(build.calls_ / name, std::filesystem::perms::owner_all);
    }
    write_helper_file(build.calls_ / "kept", build.suite_folder_.string());
  }

  std::filesystem::path folder() const override { return build_.calls_; }

  std::vector<TestBinary> calls() const override {
    std::vector<TestBinary> binaries;
    for (const std::filesystem::path& call : std::filesystem::directory_iterator(folder())) {
      if (!is_directory(call) || !exists(call / "words")) continue;
      const CommandWords words = words_in(call / "words");
      const std::filesystem::path directory = words.at(0);
      const std::filesystem::path binary = on_host(directory / words.at(1));
      if (!exists(binary)) continue;  // that of a documentation test is gone by now
      CommandWords variables = words_in(call / "variables");
      std::erase(variables, "TMPDIR=" + build_.project_.replaced_temporary_folder().string());
      binaries.push_back({.launcher = launcher_for(variables),
                          .path = binary,
                          .arguments = {words.begin() + 2, words.end()},
                          .directory = directory});
    }
    // A replay must give the values the same names.
    std::ranges::sort(binaries, {}, [](const TestBinary& one) {
      return std::tie(one.directory, one.launcher, one.arguments, one.path);
    });
    note_private_variables(binaries, build_.project_.root());
    for (TestBinary& binary : binaries) start_in_folder_of_host(binary);
    return binaries;
  }

 private:
  CommandWords words_in(const std::filesystem::path& file) const {
    return split_terminated(build_.project_.outside(read_file(file)), '\0');
  }

  // Seedbed itself reads a binary, so it needs the place where the host has it.
  std::filesystem::path on_host(const std::filesystem::path& path) const {
    const auto name = path.lexically_normal().lexically_relative(build_.project_.root());
    return build_.project_.discarded().contains(name) ? written_files_in(build_.folder_) / name
                                                      : path;
  }

  // Only the simulation has a folder that the build has made.
  static void start_in_folder_of_host(TestBinary& binary) {
    if (exists(binary.directory)) return;
    binary.launcher = runners::with_variables(binary.launcher, {});
    binary.launcher.insert(binary.launcher.begin() + 1, "--chdir=" + binary.directory.string());
    while (!exists(binary.directory)) binary.directory = binary.directory.parent_path();
  }

  const NativeBuild& build_;
};

NativeBuild::NativeBuild(const runners::SuiteRequest& request, const Options& options)
    : suite_folder_(options.folder),
      folder_(options.folder / kFolderOfBuild),
      calls_(make_scratch_folder()),
      project_(private_project_for(request, options, calls_)) {
  std::string line;
  for (const std::string& word : request.command) line += " " + shell_word(concealed(word));
  options.note("building outside of the simulation, with private files:" + line);
}

NativeBuild::~NativeBuild() { remove_tree(calls_); }

NativeResult NativeBuild::run(const CommandWords& tool) {
  // The first byte says whether the tool has succeeded.
  const std::string result = project_.run([&] {
    CommandWords words;
    for (const std::string& word : tool) words.push_back(project_.inside(word));
    const NativeResult built = run_natively(std::move(words));
    return (built.has_succeeded ? '+' : '-') + built.output;
  });
  if (!result.starts_with('+') && is_temporary_folder_full()) refuse_full_temporary_folder();
  store_built_files();
  return {result.starts_with('+'), project_.outside(result.substr(1))};
}

void NativeBuild::store_built_files() const {
  const std::filesystem::path files = written_files_in(folder_);
  remove_tree(files);
  create_directory(files);
  BuiltFiles built{.project = project_.root()};
  for (const auto& [name, change] : project_.discarded()) {
    if (change == FileChange::kRemoved) {
      built.removed.push_back(name);
      continue;
    }
    create_directories(files / name.parent_path());
    place_entry(project_.written_files() / name, files / name);
  }
  write_helper_file(index_of_built_files(folder_), to_text(built));
}

std::unique_ptr<runners::CallRecorder> NativeBuild::make_recorder() const {
  return std::make_unique<Recorder>(*this);
}

std::string NativeBuild::built_files() const {
  return project_.discarded().empty() ? "" : folder_.string();
}

void write_helper_file(const std::string& path, std::string_view text) try {
  OutputFile file(path, OutputKind::kOwn, OutputFile::Content::kVerbatim);
  file.write(text);
  file.commit();
} catch (const OutputError&) {
  if (is_temporary_folder_full()) refuse_full_temporary_folder();
  throw;
}

}  // namespace seedbed
