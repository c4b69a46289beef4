#include "sim/driver/load/program_files.h"

#include <fmt/format.h>
#include <sys/random.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/uuid/name_generator_sha1.hpp>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

#include "sim/core/check.h"
#include "sim/core/codes.h"
#include "sim/core/crash/last_words.h"
#include "sim/core/hash.h"
#include "sim/driver/load/named_images.h"
#include "sim/driver/load/named_programs.h"
#include "sim/explore/reproducer/replay/limit_endings.h"
#include "sim/os/process/forked.h"
#include "sim/os/process/test_template.h"
#include "sim/os/secrets/gate.h"
#include "sim/os/secrets/secrets.h"
#include "sim/os/supervisor/environment.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/guest.h"
#include "sim/os/supervisor/run_state.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/composer_role.h"
#include "sim/run/roles/option_value.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/run.h"

namespace seedbed {
namespace {

using Paths = std::set<std::filesystem::path>;

// A lean program does not generate the schema of these options.
std::string name_of_level(const Scenario& scenario) {
  const auto* const supervision = scenario.options->GetDescriptor()->FindFieldByName("supervision");
  if (supervision == nullptr) return "";
  const auto& levels = *supervision->message_type()->FindFieldByName("level")->enum_type();
  const auto* const level =
      levels.FindValueByNumber(option_value(scenario, {"supervision", "level"}));
  return level == nullptr ? "" : std::string(level->name());
}

// Runs the scenario once in a child process, and returns the files that its programs opened.
Paths files_opened_in_trial(Scenario scenario) {
  const auto trial_run = [&] {
    become_child();
    scenario.data.set_real_time(false);
    set_fields(scenario, std::vector<std::string>{"options.supervision.level=SUPERVISED",
                                                  "options.show_stderr=false"});
    leave_last_words();
    const TurnWatch watch;
    // A trial that the host has cut short has not opened all files.
    const RunResult trial = Runner().run(scenario, 1);
    if (was_starved(trial) || trial.programs == nullptr) return std::string();
    std::string text;
    for (const std::string& path : trial.programs->log.inputs()) text += path + '\0';
    return text;
  };
  std::istringstream lines(result_in_fork(trial_run).value_or(""));
  Paths paths;
  for (std::string path; std::getline(lines, path, '\0');) paths.insert(path);
  return paths;
}

// A module may be loaded only on a rare path. So each of the user's source files brings along the
// files with its extension in its folder. The user's files are those below one of `roots`.
void add_neighbours(Paths& files, const Paths& roots) {
  std::set<std::pair<std::filesystem::path, std::filesystem::path>> kinds;
  for (const std::filesystem::path& file : files) {
    for (const std::filesystem::path& root : roots) {
      if (file.has_extension() && root.has_relative_path() && guest::is_within(file, root))
        kinds.emplace(file.parent_path(), file.extension());
    }
  }
  for (const auto& [folder, extension] : kinds) {
    std::error_code error;
    for (std::filesystem::directory_iterator entry(folder, error); !error && entry != end(entry);
         entry.increment(error)) {
      if (entry->path().extension() == extension) files.insert(entry->path());
    }
  }
}

// Adds the files that the words of `command` name, and the folders of the user's files. The trial
// does not see what a checker or a shared object reads.
void add_named_files(const ChildCommand& command, Paths& files, Paths& roots) {
  const std::filesystem::path start = guest::start_directory(command);
  roots.insert(start);
  for (const std::string& word : words_of(command)) {
    std::error_code error;
    const std::filesystem::path named = canonical(start / word, error);
    if (error || !is_regular_file(named, error)) continue;
    files.insert(named);
    if (named.has_extension()) roots.insert(named.parent_path());
  }
}

uint64_t hash_of_file(const std::filesystem::path& path, uint64_t hash) {
  hash = hash_bytes(path.native(), hash);
  if (std::error_code ignored; !is_regular_file(path, ignored)) return hash;
  std::ifstream file(path, std::ios::binary);
  std::string block(size_t{1} << 20, '\0');
  while (file.read(block.data(), std::ssize(block)).gcount() > 0)
    hash = quick_hash({block.data(), static_cast<size_t>(file.gcount())}, hash);
  return hash;
}

// The user's secret, or else 128 random bits that stay the same on this machine, at least until it
// restarts. Without either, no two hunts have the same key, and the store never answers.
std::string key_of_digest() {
  if (const char* given = std::getenv("SEEDBED_STORE_KEY"); given != nullptr && *given != '\0')
    return given;
  constexpr size_t kLeastDigits = 32;
  for (const char* path : {"/etc/machine-id", "/proc/sys/kernel/random/boot_id"}) {
    std::string id;
    std::ifstream(path) >> id;
    if (id.size() >= kLeastDigits) return id;
  }
  std::array<char, kLeastDigits> bytes{};
  CHECK(getrandom(bytes.data(), bytes.size(), 0) == std::ssize(bytes));
  return {bytes.begin(), bytes.end()};
}

std::vector<std::string> inherited_variables(const Scenario& scenario) {
  if (subject_of(scenario).has_own_io && scenario.data.checker().empty())
    return guest::program_environment("", 0);
  // Checkers and programs outside the supervisor get every variable. A shell sets three of them
  // anew for nearly each command.
  std::vector<std::string> variables;
  for (char** variable = environ; *variable != nullptr; ++variable) {
    const std::string_view text = *variable;
    if (!text.starts_with("_=") && !text.starts_with("OLDPWD=") && !text.starts_with("SHLVL="))
      variables.emplace_back(text);
  }
  std::sort(variables.begin(), variables.end());
  return variables;
}

bool has_recorded_obstacle(const Scenario& scenario) {
  const google::protobuf::Message& options = *scenario.options;
  const auto* const field = options.GetDescriptor()->FindFieldByName("supervision");
  if (field == nullptr) return false;
  const google::protobuf::Message& settings = options.GetReflection()->GetMessage(options, field);
  return settings.GetReflection()->HasField(settings,
                                            settings.GetDescriptor()->FindFieldByName("obstacle"));
}

}  // namespace

void note_obstacle(Scenario& scenario) {
  if (subject_of(scenario).is_users_code && !guest::support().obstacle.empty())
    set_field(scenario, "options.supervision.obstacle=" + guest::support().obstacle);
}

void note_real_files(const Scenario& scenario, const DriverContext& context) {
  const TestSubject& subject = subject_of(scenario);
  if (!subject.is_users_code || subject.has_own_io) return;
  const auto is_process = [](const NamedCommand& named) {
    return !named.command.line.empty() && !is_shared_object({named.command.line, ""});
  };
  if (std::ranges::none_of(commands_of(scenario.data), is_process)) return;
  if (scenario.data.real_time() || !guest::support().obstacle.empty() ||
      has_recorded_obstacle(scenario) || name_of_level(scenario) == "UNMODIFIED")
    context.note(
        "the programs run without the supervisor, so the files that they write are not private");
}

std::optional<std::string> hash_of_program(const Scenario& scenario) {
  const ChildCommand command{scenario.data.command(), scenario.data.directory()};
  Paths files;
  if (scenario.data.role().empty() && is_shared_object(command)) {
    const std::filesystem::path start = guest::start_directory(command);
    files.insert(start / words_of(command).front());
  } else {
    if (guest::support().obstacle.empty()) files = files_opened_in_trial(scenario);
    if (files.empty() && roles_with_images(scenario).empty()) return std::nullopt;
  }
  Paths roots;
  for (const NamedCommand& named : commands_of(scenario.data))
    add_named_files({named.command.line, named.command.directory}, files, roots);
  // The trial runs only some commands of one template.
  if (!scenario.data.test_template().empty()) {
    for (const TestTemplate& one : read_test_templates(test_template_folder(scenario.data))) {
      for (const TestCommand& test : one.commands) add_named_files(test.command, files, roots);
    }
  }
  add_neighbours(files, roots);
  uint64_t hash = 0;
  for (const std::filesystem::path& file : files) hash = hash_of_file(file, hash);
  for (const auto& [role, digest] : image_digests(scenario)) hash = hash_bytes(digest, hash);
  return fmt::format("{:016x}", hash);
}

std::string digest_of_environment(const Scenario& scenario) {
  std::string text = key_of_digest();
  for (const std::string& variable : inherited_variables(scenario)) text += '\0' + variable;
  // A store has only the references of these.
  for (const std::string& name : referenced_secrets(concealed_fields(to_text(scenario))))
    text += '\0' + revealed(reference_to_secret(name));
  const boost::uuids::uuid digest =
      boost::uuids::name_generator_sha1(boost::uuids::uuid{})(text.data(), text.size());
  constexpr size_t kBytes = 8;
  return to_hex(digest).substr(0, 2 * kBytes);
}

}  // namespace seedbed
