#include "sim/runners/junit_calls.h"

#include <algorithm>
#include <map>
#include <set>

#include "sim/runners/plugins.h"
#include "sim/runners/suite_host.h"

namespace seedbed::runners {
namespace {

// `type` is empty, unless the tool starts a JVM for each class.
TestBatch junit_batch(TestBinary jvm, const std::string& runner, const std::string& type,
                      bool varies) {
  if (!type.empty()) jvm.launcher = with_variables(jvm.launcher, {"SEEDBED_TEST_CLASS=" + type});
  const auto call = [=](const std::vector<SuiteTest>&, const TestOrder& order) {
    TestBinary own = jvm;
    own.launcher = with_variables(own.launcher, {order_variable(order)});
    return own.call(runner, own.arguments);
  };
  return {.name = type.empty() ? jvm.directory.filename().string() : type,
          .varies = varies,
          .call = call};
}

}  // namespace

std::vector<SuiteTest> list_junit_tests(const std::vector<TestBinary>& jvms,
                                        const std::string& runner, const SuiteRequest& request) {
  std::vector<SuiteTest> tests;
  std::set<std::pair<std::string, std::string>> seen;  // each JVM of a module knows all its tests
  for (const TestBinary& jvm : jvms) {
    const SuiteTest all = jvm.call(runner, jvm.arguments);
    const Json report = list_with_plugin(all, request);
    if (const std::string warning = text_of(report, "warning"); !warning.empty())
      request.host->warn(warning);
    std::map<std::string, std::vector<SuiteTest>> batches;
    for (const Json& entry : report["tests"]) {
      SuiteTest test = listed_test(entry, all);
      test.is_built = true;
      if (seen.emplace(test.directory, test.id).second)
        batches[text_of(entry, "batch")].push_back(std::move(test));
    }
    for (auto& [type, own] : batches) {
      put_in_batch(own, junit_batch(jvm, runner, type, field_of(report, "varies") == true));
      std::ranges::move(own, std::back_inserter(tests));
    }
  }
  return tests;
}

}  // namespace seedbed::runners
