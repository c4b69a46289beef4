// pytest, however it is started. Its arguments stay as they are: the variable PYTEST_PLUGINS loads
// plugins/seedbed_pytest.py, which lists the tests and selects one.

#include "sim/driver/flaky/suite/listing.h"
#include "sim/driver/flaky/suite/native_commands.h"
#include "sim/guest/files/record_file.h"

namespace seedbed {
namespace {

bool is_pytest(const SuiteRequest& request) {
  // The question costs as much as a small suite.
  const CommandWords& words = request.command;
  if (words.size() > 2 && words[1] == "-m" && words[2] == "pytest") return true;
  return ("\n" + answer_to_version(request)).find("\npytest ") != std::string::npos;
}

std::vector<SuiteTest> list_pytest_tests(const SuiteRequest& request) {
  const std::string others = variable_of(request, "PYTEST_PLUGINS");
  CommandWords launcher =
      with_variables(request.launcher,
                     {"PYTEST_PLUGINS=" + others + (others.empty() ? "" : ",") + "seedbed_pytest"});
  // Python's own default, which lets the seed decide the order of sets. Other runs fix that order.
  if (variable_of(request, "PYTHONHASHSEED").empty())
    launcher.emplace_back("PYTHONHASHSEED=random");
  for (std::string& word : launcher) {
    if (word.starts_with("PYTHONPATH=")) word += std::string(":") + guest::kRecordFolder;
  }
  return list_with_plugin({.command = joined_words({launcher, request.command}),
                           .directory = std::filesystem::current_path(),
                           .runner = "pytest"},
                          request);
}

}  // namespace

TestRunner pytest_runner() {
  return {"pytest", is_pytest, list_pytest_tests, /*shares_start=*/true};
}

}  // namespace seedbed
