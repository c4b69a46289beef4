// pytest, however it is started. A plugin lists the tests: the text of --collect-only depends on
// the verbosity, and only pytest knows which of its arguments are paths.
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <system_error>

#include "sim/core/check.h"
#include "sim/driver/files/output_file.h"
#include "sim/driver/flaky/suite/native_commands.h"
#include "sim/driver/flaky/suite/test_runner.h"
#include "sim/driver/flaky/worker_json.h"
#include "sim/driver/load/scenario_files.h"

namespace seedbed {
namespace {

constexpr std::string_view kListingPlugin = R"(import json, os

def pytest_collection_finish(session):
    tests = []
    for item in session.items:
        file = os.path.relpath(str(getattr(item, "path", None) or item.fspath))
        tests.append({"file": file, "name": item.nodeid.partition("::")[2]})
    listing = {
        "tests": tests,
        "paths": [str(path) for path in session.config.option.file_or_dir or []],
        "has_xdist": hasattr(session.config.option, "numprocesses"),
        "has_errors": session.testsfailed > 0,
    }
    with open(os.path.join(os.path.dirname(__file__), "tests.json"), "w") as output:
        json.dump(listing, output)
)";

bool is_pytest(const SuiteRequest& request) {
  return ask_natively(joined_words({request.launcher, request.command, {"--version"}}), ".")
      .output.starts_with("pytest ");
}

// The same word may also be the value of an option, as in `--cov src src`.
void remove_pytest_path(CommandWords& words, const std::string& path) {
  size_t found = 0;
  for (size_t i = 1; i < words.size(); ++i) {
    if (words[i] == path && (found == 0 || words[found - 1].starts_with('-'))) found = i;
  }
  if (found > 0) words.erase(words.begin() + static_cast<ptrdiff_t>(found));
}

WorkerJson ask_pytest(const SuiteRequest& request, const CommandWords& words) {
  const std::filesystem::path folder = request.folder / "plugin";
  std::filesystem::create_directories(folder);
  OutputFile plugin(folder / "seedbed_listing.py");
  plugin.write(kListingPlugin);
  plugin.commit();
  // The shell sees the PYTHONPATH that a launcher has set.
  const CommandWords with_plugin{"sh", "-c",
                                 R"(PYTHONPATH="${PYTHONPATH:+$PYTHONPATH:}$0" exec "$@")", folder};
  const NativeAnswer answer =
      ask_natively(joined_words({request.launcher,
                                 with_plugin,
                                 words,
                                 {"-p", "seedbed_listing", "--collect-only", "-q"}}),
                   ".");
  const bool has_listed = std::filesystem::exists(folder / "tests.json");
  const WorkerJson listing =
      has_listed ? WorkerJson::parse(read_file(folder / "tests.json")) : WorkerJson();
  std::error_code ignored;
  std::filesystem::remove_all(folder, ignored);
  // pytest also fails if it has selected no test.
  if (!has_listed || listing.at("has_errors").get<bool>()) {
    throw ConfigError("the collection of pytest gave no complete list of tests" +
                      (answer.error.empty() ? "" : "; pytest " + answer.error));
  }
  return listing;
}

std::vector<SuiteTest> list_pytest_tests(const SuiteRequest& request) {
  CommandWords words = request.command;
  std::erase(words, "--");
  const WorkerJson listing = ask_pytest(request, words);
  for (const WorkerJson& path : listing.at("paths"))
    remove_pytest_path(words, path.get<std::string>());
  words.insert(words.end(), {"-rfEs", "--color=no"});  // the summary then names a skip
  if (listing.at("has_xdist").get<bool>()) words.emplace_back("-n0");
  std::vector<SuiteTest> tests;
  for (const WorkerJson& test : listing.at("tests")) {
    const std::string file = test.at("file");
    const std::string name = test.at("name");
    tests.push_back(
        {file, name,
         joined_words({request.launcher, words, {name.empty() ? file : file + "::" + name}}),
         std::filesystem::current_path()});
  }
  return tests;
}

bool was_pytest_skipped(const SuiteTest& /*test*/, std::string_view output) {
  return output.find("\nSKIPPED [", output.rfind(" short test summary info ")) != output.npos;
}

}  // namespace

TestRunner pytest_runner() { return {"pytest", is_pytest, list_pytest_tests, was_pytest_skipped}; }

}  // namespace seedbed
