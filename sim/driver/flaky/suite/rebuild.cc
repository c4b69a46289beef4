#include "sim/driver/flaky/suite/rebuild.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/driver/files/shell_words.h"
#include "sim/driver/flaky/runner_host.h"
#include "sim/driver/flaky/test_scenario.h"
#include "sim/explore/reproducer.pb.h"
#include "sim/explore/reproducer/replay/manifest.h"
#include "sim/os/process/command.h"
#include "sim/os/process/host/built_files.h"
#include "sim/os/process/host/project.h"
#include "sim/os/process/quoted_word.h"
#include "sim/os/process/temporary_root.h"
#include "sim/os/secrets/secrets.h"
#include "sim/programs/plan/options.pb.h"

namespace seedbed {
namespace {

using runners::CommandWords;
using runners::SuiteTest;

// The runners work in the working directory of this process.
class WorkingDirectory {
 public:
  explicit WorkingDirectory(const std::filesystem::path& path) {
    std::error_code error;
    std::filesystem::current_path(path, error);
    if (error) throw ConfigError(fmt::format("{}: {}", path.string(), error.message()));
  }
  ~WorkingDirectory() {
    std::error_code ignored;
    std::filesystem::current_path(before_, ignored);
  }
  WorkingDirectory(const WorkingDirectory&) = delete;
  WorkingDirectory& operator=(const WorkingDirectory&) = delete;

 private:
  std::filesystem::path before_ = std::filesystem::current_path();
};

const SuiteTest& built_test(const runners::TestName& wanted, const std::vector<SuiteTest>& tests,
                            const explore::TestBuild& build) {
  for (const SuiteTest& test : tests) {
    if (!wanted.group.empty() && test.group != wanted.group) continue;
    if (!test.listing_error.empty())
      throw ConfigError(fmt::format("the listing of {} {}", test.group, test.listing_error));
    if (test.name != wanted.name) continue;
    if (test.is_skipped) throw ConfigError(fmt::format("the test {} is now skipped", test.name));
    return test;
  }
  throw ConfigError(
      fmt::format("`{}` no longer has the test {}; if it has another name now, change "
                  "origin.build.{} in the reproducer",
                  join_with(build.word(), " "), wanted.name,
                  wanted.name == build.test() ? "test" : "together"));
}

struct BuiltCall {
  SuiteTest call;
  std::set<std::string> binaries;  // of its tests
  std::string setting_of_files;
};

// Only `env` and its assignments precede the absolute path of the binary.
std::string binary_of_test(const SuiteTest& test) {
  const auto binary = std::ranges::find_if(
      test.command, [](const std::string& word) { return word.starts_with('/'); });
  if (binary == test.command.end()) throw ConfigError("the command of origin.build builds no test");
  return *binary;
}

BuiltCall build_again(const explore::TestBuild& build, const Scenario& scenario,
                      const std::filesystem::path& folder, const DriverContext& context) {
  if (build.word().empty()) throw ConfigError("origin.build has no command");
  const WorkingDirectory within(std::filesystem::path(".") / scenario.data.directory() /
                                build.directory());
  CommandWords command;
  for (const std::string& word : build.word()) command.push_back(revealed(word));
  if (const auto missing = referenced_secrets(join_with(command, " ")); !missing.empty()) {
    throw ConfigError(
        fmt::format("the suite's command needs the real value of {}, which no "
                    "reproducer holds: set that variable",
                    join_with(missing, ", ")));
  }
  RunnerHost host({.scenario = scenario, .folder = folder, .note = context.note});
  const runners::SuiteRequest request = host.request_for(command, std::filesystem::current_path());
  const std::vector<SuiteTest> tests = test_runner_for(request, build.runner()).list(request);
  const SuiteTest& test = built_test({build.group(), build.test()}, tests, build);
  std::set<std::string> binaries{binary_of_test(test)};
  if (!build.has_together()) return {test, binaries, host.setting_of_built_files()};
  std::vector<SuiteTest> others;
  for (const auto& other : build.together().other()) {
    others.push_back(built_test({other.group(), other.name()}, tests, build));
    binaries.insert(binary_of_test(others.back()));
    if (common_batch(test, others) == nullptr)
      throw ConfigError(fmt::format("{} no longer runs together with {}", other.name(), test.name));
  }
  if (test.batch == nullptr) throw ConfigError(test.name + " no longer runs together with others");
  const runners::TestOrder order{build.together().order_seed(), build.together().shuffles()};
  return {together_with(test, others, order), binaries, host.setting_of_built_files()};
}

// Removes the old binary, which says nothing about the present code. Returns its digest.
std::string take_binary_from(trace::Manifest& manifest, const std::filesystem::path& binary) {
  for (auto* const lines : {manifest.mutable_project(), manifest.mutable_program()}) {
    const auto line = std::find_if(lines->begin(), lines->end(), [&](const auto& one) {
      return std::filesystem::path(one.name()).filename() == binary.filename();
    });
    if (line == lines->end()) continue;
    std::string digest = line->digest();
    lines->erase(line);
    return digest;
  }
  return "";
}

}  // namespace

std::shared_ptr<const explore::TestBuild> describe_build(const SuiteTest& test,
                                                         const SuitePlan& plan) {
  const auto build = std::make_shared<explore::TestBuild>();
  build->set_runner(plan.runner);
  build->mutable_word()->Assign(plan.command.begin(), plan.command.end());
  build->set_directory(std::filesystem::current_path().lexically_relative(test.directory).string());
  build->set_group(test.group);
  build->set_test(test.name);
  const auto names_folder = [&](const std::string& word) {
    return word.find(plan.folder_of_binaries.native()) != std::string::npos;
  };
  if (plan.has_built_files || std::ranges::any_of(test.command, names_folder))
    build->set_folder(plan.folder_of_binaries);
  if (!test.is_together) return build;
  explore::TestBuild::Together& together = *build->mutable_together();
  together.set_order_seed(test.order.seed);
  together.set_shuffles(test.order.shuffles);
  for (const runners::TestName& other : test.others) {
    explore::TestBuild::Together::Test& stored = *together.add_other();
    stored.set_group(other.group);
    stored.set_name(other.name);
  }
  return build;
}

std::string built_files_of(const Scenario& scenario) {
  const auto* const options = dynamic_cast<const servers::wire::Options*>(scenario.options.get());
  return options == nullptr ? "" : options->exec().built_files();
}

bool has_lost_binary(const Reproducer& reproducer) {
  const explore::TestBuild* const build = reproducer.origin.build.get();
  if (build == nullptr) return false;
  std::error_code ignored;
  if (const std::string folder = built_files_of(reproducer.scenario); !folder.empty()) {
    const std::optional<BuiltFiles> built = read_built_files(folder);
    const auto directory =
        canonical(std::filesystem::path(".") / reproducer.scenario.data.directory(), ignored);
    // They may be those of another checkout.
    if (!built || !lies_in(directory.native(), built->project)) return true;
  }
  return !build->folder().empty() && !std::filesystem::exists(build->folder(), ignored);
}

Rebuilt rebuild_test(Reproducer& reproducer, const DriverContext& context) {
  run::Scenario& data = reproducer.scenario.data;
  std::shared_ptr<const explore::TestBuild>& build = reproducer.origin.build;
  if (build == nullptr) return Rebuilt::kNothing;
  const std::filesystem::path folder = make_scratch_folder();
  set_field(reproducer.scenario, "options.exec.built_files=");
  const auto [test, binaries, setting_of_files] =
      build_again(*build, reproducer.scenario, folder, context);
  const auto now = std::make_shared<explore::TestBuild>(*build);
  now->set_folder(folder);
  build = now;
  data.set_command(without_placeholders(line_of_words(test.command)));
  set_fields(reproducer.scenario, settings_of(test));
  set_field(reproducer.scenario, setting_of_files);
  bool is_same = true;
  for (const std::string& binary : binaries)
    is_same &= take_binary_from(reproducer.manifest, binary) == digest_of_file(binary);
  return is_same ? Rebuilt::kSameBinary : Rebuilt::kOtherBinary;
}

}  // namespace seedbed
